"""An aggregated API that keeps objects, with pages, watches, finalizers and preconditions, but without deletecollection."""
import json
import threading
import time
import uuid
from typing import Any
from urllib.parse import parse_qsl, urlsplit

from extensions import Call, Extension, Tree

HOLDS = {"Foreground": ["foregroundDeletion"], "Orphan": ["orphan"]}


class Flunders:
    def __init__(self, x: Extension) -> None:
        self.x = x
        self.objects: dict[tuple[str, str], Tree] = {}  # by namespace and name
        self.log: list[bytes] = []  # of events; a version is a length of it
        self.changed = threading.Condition()
        self.service = x.aggregate(self.serve)

    def note(self, change: str, o: Tree) -> Tree:
        with self.changed:
            meta = o["metadata"]
            meta["resourceVersion"] = str(len(self.log) + 1)
            self.objects[meta["namespace"], meta["name"]] = o
            if "deletionTimestamp" in meta and not meta.get("finalizers"):
                change = "DELETED"
                del self.objects[meta["namespace"], meta["name"]]
            self.log.append(json.dumps({"type": change, "object": o}).encode() + b"\n")
            self.changed.notify_all()
        return o

    def add(self, space: str, **meta: Any) -> Tree:
        return self.note("ADDED", {"apiVersion": self.x.group + "/v1", "kind": "Flunder", "metadata": {**meta, "namespace": space, "uid": str(uuid.uuid4())}})

    def watch(self, call: Call, seen: int, until: float) -> None:
        call.connection.sendall(b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n")
        while True:
            with self.changed:
                self.changed.wait_for(lambda: len(self.log) > seen, until - time.monotonic())
                news, seen = b"".join(self.log[seen:]), len(self.log)
            call.connection.sendall(b"%x\r\n%s\r\n" % (len(news), news))
            if not news:
                return

    def page(self, space: str, query: dict[str, str]) -> Tree:
        version, *after = json.loads(query["continue"]) if "continue" in query else [len(self.log)]
        keys = sorted(k for k in self.objects if space in ("", k[0]) and k > tuple(after))
        limit = int(query.get("limit", len(keys)))
        meta = {"resourceVersion": str(version), "continue": json.dumps([version, *keys[limit - 1]]) if len(keys) > limit else ""}
        return {"apiVersion": self.x.group + "/v1", "kind": "FlunderList", "metadata": meta, "items": [self.objects[k] for k in keys[:limit]]}

    def serve(self, call: Call) -> None:
        url = urlsplit(call.path)
        query, body = dict(parse_qsl(url.query)), json.loads(call.body or "{}")
        space, _, name = (url.path.split("/")[5:] + [""] * 3)[:3]
        if "watch" in query:
            return self.watch(call, int(query["resourceVersion"]), time.monotonic() + int(query["timeoutSeconds"]))
        with self.changed:
            if call.command == "POST":
                return call.answer(self.add(space, **body["metadata"]), 201)
            if call.command == "GET" and not name:
                return call.answer(self.page(space, query))
            if not (o := self.objects.get((space, name))):
                return call.answer({"kind": "Status"}, 404 if name else 405)
            meta, given = o["metadata"], body.get("preconditions", body.get("metadata", {}))
            if any(given.get(k, meta[k]) != meta[k] for k in ("uid", "resourceVersion")):
                return call.answer({"kind": "Status", "reason": "Conflict"}, 409)
            if call.command == "DELETE":
                given = {"deletionTimestamp": "2026-01-01T00:00:00Z", "finalizers": (meta.get("finalizers") or []) + HOLDS.get(body.get("propagationPolicy"), [])}
            meta.update(given)
            call.answer(o if call.command == "GET" else self.note("MODIFIED", o))
