"""Real packets between network namespaces, from the test's own process: a socket stays where it was made.

A server greets with its name and the address that it sees, and then sends back what it gets."""
import contextlib
import errno
import functools
import itertools
import os
import random
import socket
import struct
import threading
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

from cluster import SLOWNESS, Failed

from .hosts import network_of

PATIENCE = 20 * SLOWNESS  # seconds, for an answer that must come
MOMENT = 1.2 * SLOWNESS  # for one that must not; a lost SYN is repeated within it
REFUSED, SILENT, UNREACHABLE = "refused", "silent", "unreachable"
Address = tuple[str, int]
_UDP_PORTS = itertools.cycle(range(12000, 30000))  # with the port of an earlier flow, a flow would take that one's way


class Place:
    """The network of a pod, a machine or the test. Its clients send from `source`, if there is one."""

    def __init__(self, namespace: Path, source: str = "") -> None:
        self._namespace, self.source = os.open(namespace, os.O_RDONLY), source
        self._listening: list[socket.socket] = []

    def make(self, kind: int, protocol: int = 0) -> socket.socket:
        with network_of(self._namespace):
            return socket.socket(socket.AF_INET, kind, protocol)

    @contextlib.contextmanager
    def connected(self, to: Address, kind: int = socket.SOCK_STREAM, patience: float = PATIENCE,
                  protocol: int = 0) -> Iterator[socket.socket]:
        with self.make(kind, protocol) as one:
            one.settimeout(patience)
            if kind == socket.SOCK_DGRAM:
                one.bind((self.source, next(_UDP_PORTS)))
            elif self.source:
                one.bind((self.source, 0))
            one.connect(to)
            yield one

    def serve(self, name: str, at: Address) -> None:
        """Over TCP and UDP, until `close`."""
        for kind, loop in ((socket.SOCK_STREAM, _accept), (socket.SOCK_DGRAM, _answer)):
            self._listening.append(one := self.make(kind))
            one.bind(at)
            if kind == socket.SOCK_STREAM:
                one.listen(256)
            _in_background(loop, one, name)

    def close(self) -> None:
        for one in self._listening:
            with contextlib.closing(one), contextlib.suppress(OSError):  # UDP wakes its reader, and then fails
                one.shutdown(socket.SHUT_RDWR)
        os.close(self._namespace)


def _in_background(work: Callable[..., None], *arguments: Any) -> None:
    def run() -> None:
        with contextlib.suppress(OSError):  # the client notices
            work(*arguments)
    threading.Thread(target=run, daemon=True).start()


def _accept(listener: socket.socket, name: str) -> None:
    while True:
        connection, client = listener.accept()
        _in_background(_echo, connection, f"{name}:{client[0]}\n".encode())


def _echo(connection: socket.socket, greeting: bytes) -> None:
    with connection:
        connection.sendall(greeting)
        while got := connection.recv(65536):
            connection.sendall(got)


def _answer(server: socket.socket, name: str) -> None:
    while (got := server.recvfrom(65536))[0]:
        with contextlib.suppress(OSError):
            server.sendto(f"{name}:{got[1][0]}\n".encode() + got[0], got[1])


def greeting(connection: socket.socket) -> str:
    """SERVER:CLIENT_ADDRESS of a new TCP connection."""
    line = b""
    while not line.endswith(b"\n"):
        if not (got := connection.recv(1)):
            raise Failed("the connection ended without a greeting")
        line += got
    return line.decode().strip()


def echoes(connection: socket.socket, size: int = 100) -> None:
    """Raises unless the same bytes come back."""
    sent, got = random.randbytes(size), bytearray()
    while len(got) < size:
        window = sent[len(got):len(got) + 32768]
        connection.sendall(window)
        for_now = len(got) + len(window)
        while len(got) < for_now:
            if not (more := connection.recv(65536)):
                raise Failed(f"the connection ended after {len(got)} of {size} bytes")
            got += more
    if got != sent:
        raise Failed("other bytes came back")


def exchange(flow: socket.socket, size: int = 10) -> str:
    """One datagram each way; the greeting."""
    flow.send(sent := random.randbytes(size))
    while True:
        line, _, back = flow.recv(65536).partition(b"\n")
        if back == sent:  # else it answers an earlier one
            return line.decode()


def _tcp(client: Place, to: Address, patience: float, size: int = 100) -> str:
    with client.connected(to, patience=patience) as connection:
        said = greeting(connection)
        echoes(connection, size)
        return said


def _half_closed(client: Place, to: Address, patience: float) -> str:
    with client.connected(to, patience=patience) as connection, connection.makefile("rb") as answer:
        connection.sendall(b"last words")
        connection.shutdown(socket.SHUT_WR)
        said, _, back = answer.read().decode().partition("\n")
        return said if back == "last words" else "cut short"


def _udp(client: Place, to: Address, patience: float) -> str:
    with client.connected(to, socket.SOCK_DGRAM, patience) as flow:
        return exchange(flow)


def _fragments(client: Place, to: Address, patience: float) -> str:
    """The first datagrams may be lost while both ends learn the path's MTU."""
    with client.connected(to, socket.SOCK_DGRAM, MOMENT) as flow:
        for _ in range(int(patience / MOMENT)):
            with contextlib.suppress(OSError):
                return exchange(flow, 8000)
    return SILENT


def _ping(client: Place, to: Address, patience: float) -> str:
    number = random.randrange(1, 0xf000)
    deadline = time.monotonic() + patience
    with client.connected(to, socket.SOCK_RAW, patience, socket.IPPROTO_ICMP) as raw:
        raw.send(struct.pack("!BBHHH", 8, 0, 0xffff - 0x800 - number, number, 0))
        while time.monotonic() < deadline:  # it also gets the answers to others
            if struct.unpack("!B3xH", raw.recv(1500)[20:26]) == (0, number):
                return "pong"
    return SILENT


KINDS: dict[str, Callable[[Place, Address, float], str]] = {
    "tcp": _tcp, "megabyte": functools.partial(_tcp, size=1 << 20), "half-closed": _half_closed, "udp": _udp,
    "fragments": _fragments, "ping": _ping}


def outcome(attempt: Callable[[], str]) -> str:
    """What it returns, or REFUSED, SILENT or UNREACHABLE. A proxy in user space refuses after the handshake."""
    try:
        return attempt()
    except TimeoutError:
        return SILENT
    except OSError as why:
        if why.errno in (errno.ECONNREFUSED, errno.ECONNRESET):
            return REFUSED
        if why.errno in (errno.ENETUNREACH, errno.EHOSTUNREACH):
            return UNREACHABLE
        raise


def ask(client: Place, to: Address, kind: str = "tcp", patience: float = PATIENCE) -> str:
    """One new connection or flow, and one try: the greeting, or how it failed."""
    return outcome(lambda: KINDS[kind](client, to, patience))


@contextlib.contextmanager
def held(what: str, client: Place, to: Address) -> Iterator[None]:
    """A TCP connection that carries bytes all the while. Raises at the end if it broke."""
    ending = threading.Event()
    broken: list[Exception] = []

    def talk(connection: socket.socket) -> None:
        try:
            while not ending.wait(0.05):
                echoes(connection)
            echoes(connection, 10000)
        except (OSError, Failed) as why:
            broken.append(why)

    with client.connected(to, patience=6 * PATIENCE) as connection:
        greeting(connection)
        thread = threading.Thread(target=talk, args=(connection,), daemon=True)
        thread.start()
        try:
            yield
        finally:
            ending.set()
        thread.join()
    if broken:
        raise Failed(f"the connection {what} broke: {broken[0]!r}")
