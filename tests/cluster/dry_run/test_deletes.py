"""The options of a delete, as kubectl and other clients send them."""
import json
import pathlib

from tests.harness import until


def test_a_dry_run_leaves_a_namespace_and_its_objects(cluster, admin, namespace):
    precious = f"/api/v1/namespaces/{namespace}/configmaps/precious"
    cluster.kubectl("-n", namespace, "create", "configmap", "precious")
    cluster.kubectl("-n", namespace, "delete", "configmap", "precious", "--cascade=foreground", "--dry-run=server")
    cluster.kubectl("delete", "namespace", namespace, "--dry-run=server")
    for path in (precious, f"/api/v1/namespaces/{namespace}"):
        assert "deletionTimestamp" not in admin.get(path).ok()["metadata"]


def test_a_deletes_options_count_in_the_query(admin, namespace):
    maps = f"/api/v1/namespaces/{namespace}/configmaps"
    meta = admin.post(maps, {"metadata": {"name": "a"}}).ok()["metadata"]
    for query, status in (("dryRun=", 422), ("dryRun", 422), ("uid=other", 409), ("resourceVersion=1", 409),
                          (f"uid={meta['uid']}&resourceVersion={meta['resourceVersion']}", 200)):
        assert admin.delete(f"{maps}/a?{query}").status == status, query


def test_the_audit_log_tells_a_dry_run_from_a_delete(cluster, admin, namespace):
    maps = f"/api/v1/namespaces/{namespace}/configmaps"
    admin.post(maps, {"metadata": {"name": "a"}}).ok()
    admin.delete(f"{maps}/a", {"dryRun": ["All"]}).ok()
    admin.delete(f"{maps}/a").ok()

    def marks():
        lines = pathlib.Path(cluster.path("master-1", "audit.log")).read_text().split("\n")[:-1]
        return [e["annotations"].get("troupe.io/dry-run") for e in map(json.loads, lines)
                if (e["verb"], e["requestURI"], e["stage"]) == ("delete", f"{maps}/a", "ResponseComplete")]
    until(lambda: marks() == ["true", None], 30, "both deletes are in the audit log")
