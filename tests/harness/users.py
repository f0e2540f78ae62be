"""Users with few rights: service accounts of a test's namespace, bound to a role."""
from collections.abc import Sequence
from typing import Any

from cluster import until

from .client import Client

RBAC = "/apis/rbac.authorization.k8s.io/v1"


class Users:
    """Makes users, and removes what it made outside the namespace."""

    def __init__(self, admin: Client, namespace: str) -> None:
        self.admin, self.namespace = admin, namespace
        self._clients: list[Client] = []
        self._paths: list[str] = []

    def __call__(self, rules: Sequence[dict[str, Any]] = (), role: str = "", cluster_wide: bool = False) -> Client:
        """A new user with these RBAC rules, or with the ClusterRole `role`; its rights hold when this returns.

        They hold in the namespace, or with `cluster_wide` everywhere (which nonResourceURLs need)."""
        name = f"{self.namespace}-user-{len(self._clients) + 1}"
        accounts = f"/api/v1/namespaces/{self.namespace}/serviceaccounts"
        self.admin.post(accounts, {"metadata": {"name": name}}).ok()
        token = self.admin.post(f"{accounts}/{name}/token", {"spec": {"expirationSeconds": 3600}}).ok()
        client = Client(self.admin.cluster, token["status"]["token"], f"system:serviceaccount:{self.namespace}:{name}")
        self._clients.append(client)
        if rules:
            self._create("clusterroles", {"metadata": {"name": name}, "rules": list(rules)})
            role = name
        if role:
            self._create("clusterrolebindings" if cluster_wide else f"namespaces/{self.namespace}/rolebindings", {
                "metadata": {"name": name},
                "roleRef": {"apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": role},
                "subjects": [{"kind": "ServiceAccount", "name": name, "namespace": self.namespace}]})
            until(lambda: self._holds(client, role), 20, f"the rights of {role}")
        return client

    def close(self) -> None:
        for client in self._clients:
            client.close()
        for path in self._paths:
            self.admin.delete(path)

    def _create(self, collection: str, body: dict[str, Any]) -> None:
        self.admin.post(f"{RBAC}/{collection}", body).ok()
        self._paths.append(f"{RBAC}/{collection}/{body['metadata']['name']}")

    def _holds(self, client: Client, role: str) -> bool:
        """Whether the authorizer knows all rules of the role. An aggregated role has none at first."""
        wanted = self.admin.get(f"{RBAC}/clusterroles/{role}").ok().get("rules")
        known = client.post("/apis/authorization.k8s.io/v1/selfsubjectrulesreviews",
                            {"spec": {"namespace": self.namespace}}).ok()["status"]
        granted = [_filled(rule) for rule in known["resourceRules"] + known["nonResourceRules"]]
        return bool(wanted) and all(_filled(rule) in granted for rule in wanted)


def _filled(rule: dict[str, Any]) -> dict[str, list[str]]:
    return {key: sorted(values) for key, values in rule.items() if values}
