"""Admission policies at work on Deployments."""
from cluster import expect
from conformance_parts.asking import Asking

API = "/apis/admissionregistration.k8s.io/v1"
RULE = {"apiGroups": ["apps"], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["deployments"]}


def bind(a: Asking, sort: str, spec: dict, **binding: list) -> str:
    """For the test's namespace; answers where its Deployments are."""
    here = {"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": a.name}}}
    a.post(f"{API}/{sort}admissionpolicies", {"metadata": {"name": a.name}, "spec": {"matchConstraints": {"resourceRules": [RULE]}, **spec}})
    a.post(f"{API}/{sort}admissionpolicybindings", {"metadata": {"name": a.name}, "spec": {"policyName": a.name, "matchResources": here, **binding}})
    return a.of("apps/v1") + "/deployments"


def deployment(replicas: int) -> dict:
    template = {"metadata": {"labels": {"a": "b"}}, "spec": {"containers": [{"name": "c", "image": "none"}]}}
    return {"metadata": {"name": "web"}, "spec": {"paused": True, "replicas": replicas, "selector": {"matchLabels": {"a": "b"}}, "template": template}}


def mutated(a: Asking, expression: str) -> dict:
    mutation = {"patchType": "ApplyConfiguration", "applyConfiguration": {"expression": expression}}
    return a.post(bind(a, "mutating", {"mutations": [mutation], "reinvocationPolicy": "Never"}), deployment(1))


def n386_map_deployment(a: Asking) -> None:
    made = mutated(a, "Object{spec: Object.spec{replicas: object.spec.replicas + 2}}")
    expect(made["spec"]["replicas"] == 3, f"changed once: {made['spec']}")


def n387_map_annotations(a: Asking) -> None:
    made = mutated(a, "Object{metadata: Object.metadata{annotations: {'by': 'policy'}}}")
    expect(made["metadata"]["annotations"] == {"by": "policy"}, f"annotated: {made['metadata']}")


def n390_vap_variables(a: Asking) -> None:
    spec = {"variables": [{"name": "replicas", "expression": "object.spec.replicas"}, {"name": "odd", "expression": "variables.replicas % 2 == 1"}],
            "validations": [{"expression": "variables.replicas > 1"}, {"expression": "variables.odd"}]}
    path = bind(a, "validating", spec, validationActions=["Deny"])
    a.refused(422, "variables.replicas > 1", "POST", path, deployment(1))
    a.post(path, deployment(3))


def n393_vap_deployment(a: Asking) -> None:
    path = bind(a, "validating", {"validations": [{"expression": "object.spec.replicas > 1", "message": "two at least"}]}, validationActions=["Deny"])
    a.refused(422, "two at least", "POST", path, deployment(1))
    a.post(path, deployment(2))
