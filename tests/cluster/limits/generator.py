"""Makes a case for each list, map, count and text of each kind that a user may create, from what the cluster serves.

A type that stands in many places is gone through where it comes first: its lists and maps once in each kind, its
counts and texts once in all. Statuses, enumerations, times and what the server sets are left out."""
import copy
import json
import re
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from tests.cluster.limits import samples
from tests.cluster.limits.samples import Tree
from tests.harness import Answer, Client

BODY_BYTES = 3 * 2**20 - 2**14  # the largest request, less room for the rest of the object
SET_BY_SERVER = {"status", "apiVersion", "kind", "ObjectMeta.name", "ObjectMeta.namespace", "ObjectMeta.uid",
                 "ObjectMeta.resourceVersion", "ObjectMeta.selfLink", "ObjectMeta.managedFields",
                 "ObjectMeta.generation", "ObjectMeta.deletionGracePeriodSeconds", "ObjectMeta.initializers",
                 "PodSpec.ephemeralContainers"}


def encode(tree: Any) -> bytes:
    return json.dumps(tree, separators=(",", ":")).encode()


class Schemas:
    """The OpenAPI document of one group and version. A schema's `title` is the short name of its type."""

    def __init__(self, document: Tree) -> None:
        self._all = document["components"]["schemas"]

    def of_kind(self, group: str, version: str, kind: str) -> Tree:
        wanted = {"group": group, "version": version, "kind": kind}
        name = next(n for n, s in self._all.items() if wanted in s.get("x-kubernetes-group-version-kind", []))
        return self.resolve({"$ref": name})

    def resolve(self, schema: Tree) -> Tree:
        name = schema.get("allOf", [schema])[0].get("$ref", "").rpartition("/")[2]
        return {**self._all[name], "title": name.rpartition(".")[2]} if name else {"title": "", **schema}

    def value(self, schema: Tree, i: int, field: str = "") -> Any:
        """The i-th small valid value of a resolved schema. `field` is "Type.field"."""
        if schema.get("type") == "array":
            return [self.value(self.resolve(schema["items"]), i, field)]
        if known := samples.VALUES.get(field) or samples.VALUES.get(schema["title"]):
            return known(i)
        if "enum" in schema:
            return schema["enum"][i % len(schema["enum"])]
        if schema.get("type") == "object":
            return {name: self.value(self.resolve(schema["properties"][name]), i, f"{schema['title']}.{name}")
                    for name in schema.get("required", [])}
        if schema.get("type") == "integer":
            return 1 if field.endswith(".weight") else i + 1
        if "oneOf" in schema:
            return 1 if schema.get("format") else "1"
        return {"byte": "", "date-time": "2030-01-01T00:00:00Z"}.get(
            schema.get("format", ""), True if schema.get("type") == "boolean" else f"n{i}")


@dataclass(frozen=True)
class Step:
    """A field on the way into an object. Of a list, the way goes on in its first item."""
    owner: Tree
    name: str
    schema: Tree

    @property
    def field(self) -> str:
        return f"{self.owner['title']}.{self.name}"


@dataclass
class Case:
    """One field of one kind. Its size is the number of items or characters, or the count itself."""
    sample_name: str
    collection: str  # the path in the API
    sample: Tree
    schemas: Schemas
    steps: tuple[Step, ...]

    @property
    def name(self) -> str:
        return f"{self.sample_name}/{'.'.join(step.name for step in self.steps)}"

    @property
    def shape(self) -> str:
        return shape_of(self.steps[-1].schema)

    def build(self, size: int, counts: int = 1) -> Tree:
        """The sample with the field at that size; `counts` is for the replicas and the like on the way to it."""
        root = copy.deepcopy(self.sample)
        at: Any = root
        workload: Tree = {}
        for step in self.steps:
            at.update(samples.BESIDE.get(step.field, {}))
            if step.owner["title"].endswith("Spec") and "template" in step.owner["properties"]:
                workload = at
                at.update({name: counts for name in samples.COUNTS if name in step.owner["properties"]})
            if step.name in (union := samples.UNIONS.get(step.owner["title"], set())):
                for other in union - {step.name}:
                    at.pop(other, None)
            if step is self.steps[-1]:
                at[step.name] = self._grown(size, at.get(step.name))
                break
            at = at.setdefault(step.name, copy.deepcopy(self.schemas.value(step.schema, 0, step.field)))
            at = at[0] if isinstance(at, list) else at
        if workload and self.name.endswith(("spec.selector", "spec.selector.matchLabels")):
            workload["template"]["metadata"]["labels"].update(at[self.steps[-1].name])
        return root

    def _grown(self, size: int, had: Any) -> Any:
        last = self.steps[-1]
        if self.shape == "list":
            item = self.schemas.resolve(last.schema["items"])
            return [self.schemas.value(item, i, last.field) for i in range(size)]
        if self.shape == "map":
            item = self.schemas.resolve(last.schema["additionalProperties"])
            # Only Kubernetes' own resources can be requested without a limit.
            resource = "kubernetes.io/" if last.name == "requests" else "a.b/"
            prefix, value = (resource, "1") if "oneOf" in item else ("k", "")
            return {**{f"{prefix}{i}": value for i in range(size)}, **(had or {})}
        if self.shape == "count":
            return size
        if "oneOf" in last.schema:  # a quantity
            return "9" * size
        return ("/" if str(had).startswith("/") else "a").ljust(size, "a")

    def largest(self, user: Client, guess: int = 0) -> tuple[int, Answer | None]:
        """The largest size that the API accepts, nearly, found by dry runs. 0 and the refusal if it takes none.

        `guess`: what the same field took in another kind."""
        def attempt(size: int) -> Answer:
            return user.post(self.collection + "?dryRun=All", self.build(size), timeout=120)

        least = 4 if self.steps[-1].schema.get("format") == "byte" else 1
        if not (answer := attempt(least)):
            return 0, answer
        good, size, bad = least, guess or self._ceiling(), 0
        for _ in range(40):
            if answer := attempt(size):
                good = size
                if not bad or bad - size <= bad // 8:
                    break
            else:
                bad = size
            hint = 0 if answer else _hinted(answer, size)
            if good < hint < bad and attempt(hint):
                return hint, None
            size = int((good * bad) ** 0.5) if bad > 4 * good else (good + bad) // 2
            if size <= good:
                break
        return good, None

    def _ceiling(self) -> int:
        schema = self.steps[-1].schema
        if self.shape == "count":
            return 2**63 - 1 if schema.get("format") == "int64" else samples.MOST
        if self.shape == "text":
            return BODY_BYTES
        each = (len(encode(self._grown(2000, None))) - len(encode(self._grown(1000, None)))) / 1000
        growing = len(encode(self._grown(100, None))) / 100 < each - 0.5  # its numbers get longer
        return int(BODY_BYTES / (each + 2 * growing))


def _hinted(refusal: Answer, size: int) -> int:
    """The size that a refusal speaks for; 0 if it names none."""
    message = refusal.json.get("message", "")
    if "Request entity too large" in message:
        return size // 2
    if amounts := re.search(r"with (\d+) [a-z ]+, more than the allowed (\d+)", message):
        return int(size * int(amounts[2]) / int(amounts[1]) * 0.98)
    limit = re.search(r"(?:more than|at most|between \d+ and|range \d+-|or equal to) ?(\d+)", message)
    return int(limit[1]) if limit else 0


def shape_of(schema: Tree) -> str:
    """"list", "map", "count", "text", or "" for what cannot grow by itself."""
    if schema.get("type") == "array":
        return "list"
    if isinstance(schema.get("additionalProperties"), dict):
        return "map"
    if schema.get("type") == "integer" or schema.get("format") == "int-or-string":
        return "count"
    plain = schema.get("type") == "string" and "enum" not in schema and schema.get("format") != "date-time"
    return "text" if plain or "oneOf" in schema else ""


def _fields(schemas: Schemas, owner: Tree, way: tuple[Step, ...]) -> Iterator[tuple[Step, ...]]:
    """Every field below a type, each before those below it."""
    for name, schema in owner.get("properties", {}).items():
        step = Step(owner, name, schemas.resolve(schema))
        if step.field in SET_BY_SERVER or (name in SET_BY_SERVER and "x-kubernetes-group-version-kind" in owner) \
                or any(before.field == step.field for before in way):
            continue
        yield *way, step
        inner = schemas.resolve(step.schema["items"]) if shape_of(step.schema) == "list" else step.schema
        yield from _fields(schemas, inner, (*way, step))


def writable(user: Client, namespace: str) -> Iterator[tuple[str, str, str, str]]:
    """Group, preferred version, kind and plural of what the cluster says that the user may create and delete."""
    rules = user.post("/apis/authorization.k8s.io/v1/selfsubjectrulesreviews",
                      {"spec": {"namespace": namespace}}).ok()["status"]["resourceRules"]
    groups = [("", "v1")] + [(g["name"], g["preferredVersion"]["version"]) for g in user.get("/apis").ok()["groups"]]
    for group, version in groups:
        for resource in user.get("/" + _root(group, version)).ok()["resources"]:
            allowed = any({"create", "*"} & {*rule["verbs"]} and {group, "*"} & {*rule["apiGroups"]}
                          and {resource["name"], "*"} & {*rule["resources"]} for rule in rules)
            if allowed and resource["namespaced"] and "/" not in resource["name"] and "delete" in resource["verbs"]:
                yield group, version, resource["kind"], resource["name"]


def _root(group: str, version: str) -> str:
    return f"apis/{group}/{version}" if group else f"api/{version}"


def cases(user: Client, namespace: str) -> Iterator[Case]:
    documents: dict[str, Schemas] = {}
    seen: set[tuple[str, ...]] = set()
    for group, version, kind, plural in sorted(writable(user, namespace), key=lambda row: row[2] != "Pod"):
        root = _root(group, version)
        schemas = documents[root] = documents.get(root) or Schemas(user.get(f"/openapi/v3/{root}").ok())
        schema = schemas.of_kind(group, version, kind)
        for name in [name for name in samples.OBJECTS if name.partition(":")[0] == kind] or [kind]:
            sample = copy.deepcopy(samples.OBJECTS.get(name) or schemas.value(schema, 0))
            sample.update(apiVersion=root.partition("/")[2], kind=kind)
            sample.setdefault("metadata", {})["name"] = samples.NAME
            if "involvedObject" in sample:
                sample["involvedObject"]["namespace"] = namespace
            for steps in _fields(schemas, schema, ()):
                if (key := _identity(name, steps)) and key not in seen:
                    seen.add(key)
                    yield Case(name, f"/{root}/namespaces/{namespace}/{plural}", sample, schemas, steps)


def _identity(sample: str, steps: tuple[Step, ...]) -> tuple[str, ...]:
    """What two fields have in common if one case does for both; empty if the field needs none."""
    last = steps[-1]
    shape = shape_of(last.schema)
    template = next((i for i, step in enumerate(steps) if step.owner["title"] == "PodTemplateSpec"), None)
    if template is not None:
        inside = ".".join(step.name for step in steps[template:])
        return (sample, "template", inside) if inside in samples.HEAVIEST else ()
    if not shape or (":" in sample and steps[0].name == "metadata"):
        return ()
    if shape == "text" or (shape == "count" and len(steps) > 2):
        return (last.field,)
    return sample, last.field
