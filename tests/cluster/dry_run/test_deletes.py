"""The options of a delete, as kubectl and other clients send them."""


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
