"""steady_load.py SERVICE_IP DNS_IP: 200 requests and 200 look-ups a second until SIGTERM, in a pod's network.

Each has a socket of its own and one try. For each that is lost it prints a line that begins with the monotonic time
at which it was sent, and at the end it prints the counts as JSON.
Every tenth look-up is of a new name outside the cluster."""
import asyncio
import collections
import itertools
import json
import signal
import socket
import struct
import sys
import time
from collections.abc import Awaitable

RATE = 200
PATIENCE = 5  # seconds: glibc's and musl's


async def exchange(kind: int, to: tuple[str, int], question: bytes) -> bytes:
    loop = asyncio.get_running_loop()
    with socket.socket(socket.AF_INET, kind | socket.SOCK_NONBLOCK) as one:
        one.setblocking(False)
        await loop.sock_connect(one, to)
        await loop.sock_sendall(one, question)
        return await loop.sock_recv(one, 4096)


async def request(service: str) -> bool:
    return b" 200 " in await exchange(socket.SOCK_STREAM, (service, 80), b"GET /hostname HTTP/1.0\r\n\r\n")


async def look_up(server: str, name: str, address: str) -> bool:
    labels = b"".join(bytes([len(label)]) + label.encode() for label in name.split("."))
    question = struct.pack("!6H", 1, 0x100, 1, 0, 0, 0) + labels + b"\0\0\1\0\1"
    return socket.inet_aton(address) in await exchange(socket.SOCK_DGRAM, (server, 53), question)


async def main(service: str, server: str) -> None:
    counts: collections.Counter[str] = collections.Counter()

    async def count(kind: str, attempt: Awaitable[bool]) -> None:
        began = time.monotonic()
        try:
            why = "" if await asyncio.wait_for(attempt, PATIENCE) else "a wrong answer"
        except (OSError, asyncio.TimeoutError) as error:
            why = repr(error)
        counts[kind] += 1
        counts[f"slowest of {kind}, ms"] = max(counts[f"slowest of {kind}, ms"], int(1000 * (time.monotonic() - began)))
        if why:
            counts[f"lost {kind}"] += 1
            print(f"{began:.3f} {kind}: {why}", flush=True)

    ending = asyncio.Event()
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, ending.set)
    print("running", flush=True)
    start = time.monotonic()
    async with asyncio.TaskGroup() as all_of_them:
        for n in itertools.takewhile(lambda _: not ending.is_set(), itertools.count()):
            asked = ("web.default.svc.cluster.local", service) if n % 10 else (f"n{n}.example", "192.0.2.80")
            all_of_them.create_task(count("requests", request(service)))
            all_of_them.create_task(count("look-ups", look_up(server, *asked)))
            await asyncio.sleep(start + n / RATE - time.monotonic())
    print(json.dumps(counts))


if __name__ == "__main__":
    asyncio.run(main(*sys.argv[1:]))
