"""What the served schemas do not say: a small valid object of each kind, and valid values of some types and fields.

A kind, type or field that is missing here gets its required fields and plain names."""
from collections.abc import Callable
from typing import Any

Tree = dict[str, Any]

NAME = "largest"  # of the object under test
STANDING = "standing"  # a Deployment with one pod, which Services, budgets, policies and autoscalers refer to
MOST = 2**31 - 1


def pod(app: str, **spec: Any) -> Tree:
    return {"metadata": {"labels": {"app": app}},
            "spec": {"terminationGracePeriodSeconds": 0, "containers": [container("main")], **spec}}


def container(name: str) -> Tree:
    return {"name": name, "image": "busybox:1.35", "command": ["sleep", "3600"]}


def workload(app: str = NAME, **spec: Any) -> Tree:
    return {"spec": {"selector": {"matchLabels": {"app": app}}, "template": pod(app), **spec}}


def address(i: int) -> str:
    """Of 198.18.0.0/15, which is set aside for tests."""
    return f"198.{18 + (i >> 16 & 1)}.{i >> 8 & 255}.{i & 255}"


def port(i: int) -> Tree:
    return {"port": i % 65535 + 1, "protocol": ("TCP", "UDP", "SCTP")[i // 65535 % 3]}


_JOB = {"template": pod(NAME, restartPolicy="Never")}
_CLAIM = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Mi"}}}
_SELECTS = {"matchLabels": {"app": STANDING}}
_SERVICE = {"selector": {"app": STANDING}, "ports": [{"name": "a", "port": 80}]}
_TARGET = {"type": "AverageValue", "averageValue": "1"}
_INDEXED = {"completionMode": "Indexed", "completions": 1}
_SOURCES = {"containerResource", "external", "object", "pods", "resource"}
_BACKEND = {"service": {"name": "a", "port": {"number": 80}}}
_DEVICES = {"devices": {"requests": [{"name": "a", "exactly": {"deviceClassName": "a"}}]}}

# By kind; "Kind:variant" is another sample of the same kind.
OBJECTS: dict[str, Tree] = {
    "Pod": pod(NAME, volumes=[{"name": "n0"}]),
    "Deployment": workload(),
    "ReplicaSet": workload(),
    "DaemonSet": workload(),
    "StatefulSet": workload(podManagementPolicy="Parallel", serviceName=NAME),
    "ReplicationController": {"spec": {"template": pod(NAME)}},
    "Job": {"spec": _JOB},
    "Job:indexed": {"spec": {**_JOB, **_INDEXED}},
    "CronJob": {"spec": {"schedule": "* * * * *", "jobTemplate": {"spec": _JOB}}},
    "Service": {"spec": _SERVICE},
    "Service:headless": {"spec": {**_SERVICE, "clusterIP": "None"}},
    "Service:balanced": {"spec": {**_SERVICE, "type": "LoadBalancer"}},
    "PersistentVolumeClaim": {"spec": _CLAIM},
    "PodDisruptionBudget": {"spec": {"selector": _SELECTS}},
    "NetworkPolicy": {"spec": {"podSelector": _SELECTS}},
    "Ingress": {"spec": {"defaultBackend": _BACKEND}},
    "HorizontalPodAutoscaler": {"spec": {
        "maxReplicas": MOST, "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": STANDING}}},
    "Event": {"involvedObject": {"kind": "Deployment", "name": STANDING}},
    "ResourceClaim": {"spec": _DEVICES},
    "ResourceClaimTemplate": {"spec": {"spec": _DEVICES}},
}

# The i-th distinct value, by the schema's name of a type, or by "Type.field" (of a list: its i-th item).
VALUES: dict[str, Callable[[int], Any]] = {
    "Container": lambda i: container(f"c{i}"),
    "ContainerPort": lambda i: {"containerPort": port(i)["port"], "protocol": port(i)["protocol"]},
    "ServicePort": lambda i: {"name": f"p{i}", **port(i + 100)},
    "ContainerResizePolicy": lambda i: {"resourceName": ("cpu", "memory")[i % 2], "restartPolicy": "NotRequired"},
    "ContainerRestartRule": lambda i: {"action": "Restart", "exitCodes": {"operator": "In", "values": [i + 1]}},
    "EnvFromSource": lambda i: {"configMapRef": {"name": f"n{i}", "optional": True}},
    "Volume": lambda i: {"name": f"n{i}"},
    "VolumeMount": lambda i: {"name": "n0", "mountPath": f"/m{i}"},
    "VolumeProjection": lambda i: {"configMap": {"name": f"n{i}", "optional": True}},
    "ConfigMapVolumeSource": lambda i: {"name": f"n{i}", "optional": True},
    "SecretVolumeSource": lambda i: {"secretName": f"n{i}", "optional": True},
    "ConfigMapKeySelector": lambda i: {"name": f"n{i}", "key": "a", "optional": True},
    "SecretKeySelector": lambda i: {"name": f"n{i}", "key": "a", "optional": True},
    "DownwardAPIVolumeFile": lambda i: {"path": f"n{i}", "fieldRef": {"fieldPath": "metadata.name"}},
    "ObjectFieldSelector": lambda i: {"fieldPath": "metadata.name"},
    "ResourceFieldSelector": lambda i: {"resource": "limits.cpu", "containerName": "main"},
    "NFSVolumeSource": lambda i: {"server": "nfs.invalid", "path": "/"},
    "HostPathVolumeSource": lambda i: {"path": "/nonexistent"},
    "EphemeralVolumeSource": lambda i: {"volumeClaimTemplate": {"spec": _CLAIM}},
    "PersistentVolumeClaim": lambda i: {"metadata": {"name": f"n{i}"}, "spec": _CLAIM},
    "PersistentVolumeClaimSpec": lambda i: _CLAIM,
    "Probe": lambda i: {"exec": {"command": ["true"]}},
    "ExecAction": lambda i: {"command": ["true"]},
    "SeccompProfile": lambda i: {"type": "Localhost", "localhostProfile": "a"},
    "AppArmorProfile": lambda i: {"type": "Localhost", "localhostProfile": "a"},
    "Toleration": lambda i: {"key": f"k{i}"},
    "HostAlias": lambda i: {"ip": address(i), "hostnames": ["a"]},
    "PodDNSConfigOption": lambda i: {"name": f"n{i}"},
    "LocalObjectReference": lambda i: {"name": f"n{i}"},
    "ObjectReference": lambda i: {"name": f"n{i}"},
    "PodResourceClaim": lambda i: {"name": f"n{i}", "resourceClaimName": "a"},
    "OwnerReference": lambda i: {"apiVersion": "v1", "kind": "Secret", "name": f"n{i}", "uid": f"u{i}"},
    "LabelSelectorRequirement": lambda i: {"key": f"k{i}", "operator": "NotIn", "values": ["a"]},
    "NodeSelectorRequirement": lambda i: {"key": f"k{i}", "operator": "NotIn", "values": ["a"]},
    "NodeSelectorTerm": lambda i: {"matchExpressions": [{"key": f"k{i}", "operator": "NotIn", "values": ["a"]}]},
    "NodeSelectorTerm.matchFields": lambda i: {"key": "metadata.name", "operator": "NotIn", "values": [f"n{i}"]},
    "PodAffinityTerm": lambda i: {"topologyKey": f"k{i}", "labelSelector": _SELECTS},
    "TopologySpreadConstraint": lambda i: {
        "maxSkew": 1, "topologyKey": f"k{i}", "whenUnsatisfiable": "DoNotSchedule", "labelSelector": _SELECTS},
    "PodFailurePolicyRule": lambda i: {"action": "Count", "onExitCodes": {"operator": "In", "values": [i + 1]}},
    "SuccessPolicyRule": lambda i: {"succeededCount": 1},
    "MetricSpec": lambda i: {"type": "External", "external": {"metric": {"name": f"m{i}"}, "target": _TARGET}},
    "MetricTarget": lambda i: _TARGET,
    "HPAScalingPolicy": lambda i: {"type": "Pods", "value": i + 1, "periodSeconds": 1},
    "IPBlock": lambda i: {"cidr": "198.18.0.0/15"},
    "IPBlock.except": lambda i: f"{address(i)}/32",
    "NetworkPolicyPeer": lambda i: {"ipBlock": {"cidr": f"{address(i)}/32"}},
    "NetworkPolicyPort": port,
    "IngressBackend": lambda i: _BACKEND,
    "HTTPIngressPath": lambda i: {"path": f"/{i}", "pathType": "Prefix", "backend": _BACKEND},
    "ObjectMeta.finalizers": lambda i: f"a.b/{i}",
    "PodDNSConfig.nameservers": address,
    "ServiceSpec.externalIPs": address,
    "ServiceSpec.loadBalancerSourceRanges": lambda i: f"{address(i)}/32",
    "Capabilities.add": lambda i: "CHOWN",
    "Capabilities.drop": lambda i: "CHOWN",
}

# What a field needs beside it, by "Type.field".
BESIDE: dict[str, Tree] = {
    "Container.restartPolicyRules": {"restartPolicy": "Never"},
    "Toleration.tolerationSeconds": {"effect": "NoExecute"},
    "JobSpec.backoffLimitPerIndex": _INDEXED,
    "JobSpec.successPolicy": _INDEXED,
    "JobSpec.maxFailedIndexes": {**_INDEXED, "backoffLimitPerIndex": 1},
    "RollingUpdateDaemonSet.maxSurge": {"maxUnavailable": 0},
    "MetricTarget.averageUtilization": {"type": "Utilization"},
    **{f"MetricSpec.{source}": {"type": source[0].upper() + source[1:]} for source in _SOURCES},
}

# Members of which an object may have one only. The one that is grown takes the place of the sample's.
UNIONS = {"DownwardAPIVolumeFile": {"fieldRef", "resourceFieldRef"}, "EnvFromSource": {"configMapRef", "secretRef"},
          "VolumeProjection": {"configMap", "secret", "downwardAPI", "serviceAccountToken", "clusterTrustBundle"},
          "NetworkPolicyPeer": {"ipBlock", "podSelector", "namespaceSelector"},
          "IngressBackend": {"service", "resource"}, "ServiceBackendPort": {"name", "number"},
          "PodFailurePolicyRule": {"onExitCodes", "onPodConditions"}, "MetricSpec": _SOURCES,
          "MetricTarget": {"averageUtilization", "averageValue"}, "Probe": {"exec", "grpc", "httpGet", "tcpSocket"}}

# Every kind with a pod template gets these fields of it, with its counts at their largest. Pod gets all fields.
HEAVIEST = {"metadata.labels", "metadata.annotations", "spec.containers", "spec.volumes", "spec.containers.env",
            "spec.containers.args", "spec.containers.env.value"}
COUNTS = ("replicas", "parallelism", "completions")
