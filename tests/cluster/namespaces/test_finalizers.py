"""A namespace stays until the owners of its finalizers have removed them."""
import pytest

from tests.harness import until

KEEP = "example.com/keep"


@pytest.mark.parametrize("policy", ["Background", "Foreground", "Orphan"])
@pytest.mark.parametrize("place", ["spec", "metadata"])
def test_a_namespace_waits_for_its_own_finalizer(admin, namespace, place, policy):
    name = f"{namespace}-held"
    path = f"/api/v1/namespaces/{name}"
    body = {"metadata": {"name": name}, "spec": {}}
    body[place]["finalizers"] = [KEEP]
    admin.post("/api/v1/namespaces", body).ok()
    try:
        admin.post(f"{path}/configmaps", {"metadata": {"name": "a"}}).ok()
        admin.delete(path, {"propagationPolicy": policy}).ok()

        def finalizers():
            now = admin.get(path).json  # a Status once it is gone
            return now.get("spec", {}).get("finalizers", []) + now["metadata"].get("finalizers", [])

        until(lambda: set(finalizers()) <= {KEEP}, 30, "the cluster's own finalizers are removed")
        assert finalizers() == [KEEP]
        assert admin.get(f"{path}/configmaps/a").status == 404
    finally:
        admin.put(f"{path}/finalize", {"metadata": {"name": name}, "spec": {"finalizers": []}})
    assert admin.get(path).status == 404


def test_a_namespaces_finalizer_needs_a_domain(admin):
    answer = admin.post("/api/v1/namespaces?dryRun=All", {"metadata": {"name": "a"}, "spec": {"finalizers": ["keep"]}})
    assert answer.status == 422 and "nor is it fully qualified" in answer.text
