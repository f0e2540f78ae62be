"""The fixtures give what other tests rely on."""
from tests.harness import YAML


def test_a_tenant_may_edit_only_its_namespace(tenant, namespace):
    assert tenant.post(f"/api/v1/namespaces/{namespace}/configmaps", "metadata: {name: a}", YAML).status == 201
    assert tenant.get("/api/v1/namespaces/default/configmaps").status == 403


def test_a_user_has_the_given_rules_also_in_kubectl(cluster, user):
    reader = user([{"apiGroups": [""], "resources": ["nodes"], "verbs": ["list"]}], cluster_wide=True)
    assert len(reader.get("/api/v1/nodes").ok()["items"]) == 1
    assert "node-1" in cluster.kubectl(*reader.flags, "get", "nodes")
    assert f'"{reader.user}" cannot list' in cluster.try_kubectl(*reader.flags, "get", "secrets").err
