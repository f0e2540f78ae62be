"""Webhook configurations and admission policies: their API."""
from cluster import expect

GROUP = "admissionregistration.k8s.io/v1"
RULES = [{"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["configmaps"]}]
MATCH = {"resourceRules": RULES}


def webhook(**more):
    return {"webhooks": [{"name": "e2e.example.com", "clientConfig": {"service": {"namespace": "default", "name": "nobody"}}, "sideEffects": "None",
                          "admissionReviewVersions": ["v1"], "failurePolicy": "Ignore", "rules": RULES, **more}]}


def n368_mutating_matchconditions_stored(a, kind="mutatingwebhookconfigurations"):
    path = f"/apis/{GROUP}/{kind}"
    conditions = [{"name": "first", "expression": "true"}]
    made = a.post(path, {"metadata": {"name": a.name}, **webhook(matchConditions=conditions)})
    expect(made["webhooks"][0]["matchConditions"] == conditions, "kept")
    made["webhooks"][0]["matchConditions"] = conditions + [{"name": "second", "expression": "false"}]
    a.put(f"{path}/{a.name}", made)
    expect(len(a.get(f"{path}/{a.name}")["webhooks"][0]["matchConditions"]) == 2, "replaced")
    a.delete(f"{path}/{a.name}")


def n369_validating_matchconditions_stored(a):
    n368_mutating_matchconditions_stored(a, "validatingwebhookconfigurations")


def n375_discovery(a):
    expect(any(g["name"] == GROUP.split("/")[0] for g in a.get("/apis")["groups"]), "the group")
    a.served(GROUP, "mutatingwebhookconfigurations", "validatingwebhookconfigurations")


def n388_map_api(a):
    a.served(GROUP, "mutatingadmissionpolicies")
    mutation = {"patchType": "ApplyConfiguration", "applyConfiguration": {"expression": "Object{}"}}
    a.eight_verbs(f"/apis/{GROUP}/mutatingadmissionpolicies",
                  {"spec": {"matchConstraints": MATCH, "mutations": [mutation], "reinvocationPolicy": "Never"}})


def n389_mapb_api(a):
    a.served(GROUP, "mutatingadmissionpolicybindings")
    a.eight_verbs(f"/apis/{GROUP}/mutatingadmissionpolicybindings", {"spec": {"policyName": "p"}})


def n391_vap_api(a):
    a.served(GROUP, "validatingadmissionpolicies", "validatingadmissionpolicies/status")
    a.eight_verbs(f"/apis/{GROUP}/validatingadmissionpolicies", {"spec": {"matchConstraints": MATCH, "validations": [{"expression": "true"}]}})


def n392_vapb_api(a):
    a.served(GROUP, "validatingadmissionpolicybindings")
    a.eight_verbs(f"/apis/{GROUP}/validatingadmissionpolicybindings", {"spec": {"policyName": "p", "validationActions": ["Deny"]}})
