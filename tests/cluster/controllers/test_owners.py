"""An owner owns nothing outside its namespace."""
from tests.harness import until

ROLES = "/apis/rbac.authorization.k8s.io/v1/clusterroles"


def reference(owner):
    meta = owner["metadata"]
    return [{"apiVersion": owner["apiVersion"], "kind": owner["kind"], "name": meta["name"], "uid": meta["uid"]}]


def warned(client, namespace, uid):
    which = f"involvedObject.uid={uid},reason=OwnerRefInvalidNamespace"
    return until(lambda: client.get(f"/api/v1/namespaces/{namespace}/events?fieldSelector={which}").ok()["items"],
                 15, "the reference is reported")[0]


def test_a_cluster_role_outlives_the_config_map_that_it_names(admin, namespace):
    maps = f"/api/v1/namespaces/{namespace}/configmaps"
    owner = admin.post(maps, {"metadata": {"name": "owner"}}).ok()
    role = admin.post(ROLES, {"metadata": {"name": namespace, "ownerReferences": reference(owner)}}).ok()
    try:
        admin.post(maps, {"metadata": {"name": "witness", "ownerReferences": reference(owner)}}).ok()
        admin.delete(maps + "/owner").ok()
        until(lambda: admin.get(maps + "/witness").status == 404, 30, "the true dependent is collected")
        assert warned(admin, "default", role["metadata"]["uid"])["involvedObject"]["kind"] == "ClusterRole"
        assert admin.get(f"{ROLES}/{namespace}").status == 200
    finally:
        admin.delete(f"{ROLES}/{namespace}")


def test_an_owner_in_another_namespace_counts_as_gone(admin, namespace):
    maps = f"/api/v1/namespaces/{namespace}/configmaps"
    far = admin.get("/api/v1/namespaces/default/serviceaccounts/default").ok()
    child = admin.post(maps, {"metadata": {"name": "child", "ownerReferences": reference(far)}}).ok()
    assert f'does not exist in namespace "{namespace}"' in warned(admin, namespace, child["metadata"]["uid"])["message"]
    until(lambda: admin.get(maps + "/child").status == 404, 30, "the dependent is collected")
