"""Sends the logs of its namespace's pods on this node to the Redis stream `logs`, each line at least once.

It follows files by their inodes, so that a rotated one is read to its end. After its own restart it begins anew.
"""
import os
import signal
import sys
import time
from contextlib import suppress
from pathlib import Path

import redis  # type: ignore[import]

KEPT = 100_000  # lines in the stream, about
BATCH = 1 << 20  # bytes of one file at a time
Positions = dict[tuple[Path, int], int]  # bytes sent, by a container's folder and a file's inode


def send(server: redis.Redis, file: Path, sent: Positions) -> tuple[Path, int]:
    """Sends the whole lines that are new; the file's key."""
    with file.open("rb") as log, server.pipeline(transaction=False) as batch:
        key = file.parent, os.fstat(log.fileno()).st_ino
        start = log.seek(sent.get(key, 0))
        lines = [line for line in log.readlines(BATCH) if line.endswith(b"\n")]
        source = {"node": os.environ["NODE"], "pod": file.parent.parent.name.split("_")[1], "container": file.parent.name}
        for line in lines:
            parts = line[:-1].split(b" ", 3)  # time, stream, whether it is the end of a line, text
            batch.xadd("logs", source | {"time": parts[0], "text": parts[-1]}, maxlen=KEPT)
        batch.execute()
    sent[key] = start + sum(map(len, lines))
    return key


def main() -> None:
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    server = redis.Redis("cache", socket_timeout=5)
    sent: Positions = {}
    while True:
        with suppress(redis.RedisError, FileNotFoundError):  # the next round goes on from there
            there = [send(server, file, sent) for file in Path("/var/log/pods").glob(f"{os.environ['NAMESPACE']}_*/*/*.log*")]
            sent = {key: sent[key] for key in there}
        time.sleep(1)


if __name__ == "__main__":
    main()
