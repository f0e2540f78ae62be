"""The shop's web tier. It goes on showing orders while the cache, or one of the two databases, is away.

    GET /           the newest orders, as JSON       POST /orders    the body is the item
    GET /healthz    200 as long as it runs
"""
import json
import os
import signal
import socket
import sys
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

import psycopg2
import redis  # type: ignore[import]

FRESH = 2  # seconds for which the cache holds a page, and for which it is not asked after it failed
LONGEST_ITEM = 200  # bytes


class Cache:
    def __init__(self) -> None:
        self.server = redis.Redis("cache", socket_timeout=1)
        self.failed = float("-inf")

    def ask(self, *command: str | int) -> Any:
        """None also when it is away."""
        try:
            return self.server.execute_command(*command) if time.monotonic() > self.failed + FRESH else None
        except redis.RedisError:
            self.failed = time.monotonic()
            return None


class Database:
    """One connection, kept and used in turns. It fails within seconds of its host's death: TCP alone would wait for hours."""

    def __init__(self, host: str) -> None:
        self.host, self.turn = host, threading.Lock()
        self.link: Any = None
        self.failed = float("-inf")

    def query(self, statement: str, *values: str) -> list[Any]:
        """The first column. Raises psycopg2.Error."""
        asked = time.monotonic()
        with self.turn:
            if self.failed > asked:  # else each who waited for a turn would wait for a deadline, too
                raise psycopg2.OperationalError(f"{self.host} does not answer")
            try:
                if not self.link or self.link.closed:
                    self.link = psycopg2.connect(host=self.host, tcp_user_timeout=3000, keepalives_idle=1, keepalives_interval=1)
                    self.link.autocommit = True
                with self.link.cursor() as cursor:
                    cursor.execute(statement, values)
                    return [row[0] for row in cursor]
            except psycopg2.OperationalError:
                self.failed = time.monotonic()
                raise


CACHE, PRIMARY, FOLLOWER = Cache(), Database("db-0.db"), Database("db-1.db")


def newest_orders() -> dict[str, Any]:
    if kept := CACHE.ask("GET", "orders"):
        return {"orders": json.loads(kept), "from": "cache"}
    for database in (FOLLOWER, PRIMARY) * 2:  # the first failure may be of a connection that broke long ago
        with suppress(psycopg2.Error):
            orders = database.query("SELECT item FROM orders ORDER BY id DESC LIMIT 10")
            CACHE.ask("SETEX", "orders", FRESH, json.dumps(orders))
            return {"orders": orders, "from": database.host}
    raise psycopg2.OperationalError("no database answers")


class Shop(BaseHTTPRequestHandler):
    timeout = 10

    def answer(self, code: int, work: Callable[[], dict[str, Any]]) -> None:
        try:
            fields = work()
        except (psycopg2.Error, ValueError) as why:
            code, fields = 400 if isinstance(why, ValueError) else 503, {"error": str(why)}
        body = json.dumps({"greeting": os.environ["GREETING"], "pod": socket.gethostname(), **fields}).encode() + b"\n"
        self.send_response(code)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def order(self) -> dict[str, Any]:
        length = int(self.headers.get("Content-Length", 0))
        if not 0 < length <= LONGEST_ITEM:
            raise ValueError(f"an item has 1 to {LONGEST_ITEM} bytes")
        return {"id": PRIMARY.query("INSERT INTO orders (item) VALUES (%s) RETURNING id", self.rfile.read(length).decode())[0]}

    def do_GET(self) -> None:
        if self.path not in ("/", "/healthz"):
            return self.send_error(404)
        self.answer(200, newest_orders if self.path == "/" else dict)

    def do_POST(self) -> None:
        if self.path != "/orders":
            return self.send_error(404)
        self.answer(201, self.order)


class Server(ThreadingHTTPServer):
    request_queue_size = 512
    daemon_threads = False  # requests under way are finished


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    with Server(("", 8080), Shop) as server:
        server.serve_forever()
