"""Bodies in each encoding. Whole objects get their protobuf form from the server; the few others are written here."""
import json
from collections.abc import Iterator
from typing import Any

import yaml  # type: ignore[import]

from tests.harness import JSON, PROTOBUF, YAML

Tree = dict[str, Any]
Encoded = tuple[str, bytes]  # content type and body

# Field numbers of Kubernetes' messages. No two of the messages written here give one name different numbers.
NUMBERS = {"metadata": 1, "name": 1, "deleteOptions": 2, "gracePeriodSeconds": 1, "orphanDependents": 3,
           "propagationPolicy": 4, "dryRun": 5, "spec": 2, "replicas": 1, "expirationSeconds": 4, "target": 2}
REFERENCE_NUMBERS = {"name": 3}  # of an ObjectReference


def varint(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def field(number: int, value: int | str | bytes) -> bytes:
    if isinstance(value, int):
        return varint(number << 3) + varint(value)
    data = value.encode() if isinstance(value, str) else value
    return varint(number << 3 | 2) + varint(len(data)) + data


def message(tree: Tree, numbers: dict[str, int]) -> bytes:
    out = b""
    for name, value in tree.items():
        if isinstance(value, dict):
            value = message(value, REFERENCE_NUMBERS if name == "target" else NUMBERS)
        out += b"".join(field(numbers[name], one) for one in (value if isinstance(value, list) else [value]))
    return out


def as_text(tree: Tree) -> Iterator[Encoded]:
    yield JSON, json.dumps(tree).encode()
    yield YAML, yaml.dump(tree, Dumper=yaml.CSafeDumper).encode()


def in_each_encoding(version: str, kind: str, tree: Tree) -> Iterator[Encoded]:
    """`tree` may have only the fields of NUMBERS."""
    yield from as_text({"apiVersion": version, "kind": kind, **tree})
    yield PROTOBUF, b"k8s\0" + field(1, field(1, version) + field(2, kind)) + field(2, message(tree, NUMBERS))


def merged(tree: Tree, change: Tree) -> Tree:
    """A copy of `tree` with `change` as a merge patch; None removes a field."""
    out = dict(tree)
    for key, value in change.items():
        out[key] = merged(out.get(key) or {}, value) if isinstance(value, dict) else value
    return {key: value for key, value in out.items() if value is not None}
