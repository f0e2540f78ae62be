"""Storage classes, volumes and attachments: their API."""
from cluster import expect, until

STORAGE = "/apis/storage.k8s.io/v1"
VOLUME = {"spec": {"capacity": {"storage": "1Gi"}, "accessModes": ["ReadWriteOnce"], "storageClassName": "unclaimed", "hostPath": {"path": "/tmp/e2e"}}}
CLAIM = {"spec": {"accessModes": ["ReadWriteOnce"], "storageClassName": "none", "resources": {"requests": {"storage": "1Gi"}}}}


def available(volume):
    """The binder has written what it will."""
    return volume["status"].get("phase") == "Available"


def n421_csidriver(a):
    a.eight_verbs(f"{STORAGE}/csidrivers", {"spec": {"attachRequired": False}})


def n422_csi_inline(a):
    volume = {"name": "v", "csi": {"driver": "e2e.example.com", "readOnly": True, "volumeAttributes": {"a": "b"}}}
    a.post(f"{a.space}/pods", {"metadata": {"name": "p", "labels": {"test": a.name}},
                               "spec": {"schedulingGates": [{"name": "example.com/never"}], "volumes": [volume], "containers": [{"name": "a", "image": "hello:1"}]}})
    a.patch(f"{a.space}/pods/p", {"metadata": {"labels": {"patched": "yes"}}})
    found = a.list("/api/v1/pods", f"test={a.name},patched=yes")["items"]
    expect(len(found) == 1 and volume in found[0]["spec"]["volumes"], found)
    a.delete(f"{a.space}/pods/p")
    a.gone(f"{a.space}/pods/p")


def n423_csinode(a):
    a.eight_verbs(f"{STORAGE}/csinodes", {"spec": {"drivers": []}})


def n424_csistoragecapacity(a):
    a.served("storage.k8s.io/v1", "csistoragecapacities")
    a.eight_verbs(a.of("storage.k8s.io/v1") + "/csistoragecapacities", {"storageClassName": "none", "capacity": "1Gi"}, f"{STORAGE}/csistoragecapacities")


def n425_pv_status(a):
    a.post("/api/v1/persistentvolumes", {"metadata": {"name": a.name}, **VOLUME})
    until(lambda: available(a.get(f"/api/v1/persistentvolumes/{a.name}")), 20, "it is available")
    a.status_of(f"/api/v1/persistentvolumes/{a.name}", {"message": "patched", "reason": "Test"}, {"message": "updated"})
    a.delete(f"/api/v1/persistentvolumes/{a.name}")
    a.post(f"{a.space}/persistentvolumeclaims", {"metadata": {"name": "c"}, **CLAIM})
    condition = {"type": "E2E", "status": "True", "reason": "Test", "message": "patched"}
    a.status_of(f"{a.space}/persistentvolumeclaims/c", {"phase": "Pending"}, {"conditions": [condition]})


def n426_pv_lifecycle(a):
    a.eight_verbs("/api/v1/persistentvolumes", VOLUME)
    a.eight_verbs(f"{a.space}/persistentvolumeclaims", CLAIM, "/api/v1/persistentvolumeclaims")


def n427_storageclass(a):
    a.eight_verbs(f"{STORAGE}/storageclasses", {"provisioner": "e2e.example.com"})


ATTACHMENT = {"spec": {"attacher": "e2e.example.com", "nodeName": "nowhere", "source": {"persistentVolumeName": "v"}}}


def n428_volumeattachment_status(a):
    path = f"{STORAGE}/volumeattachments/{a.name}"
    a.post(f"{STORAGE}/volumeattachments", {"metadata": {"name": a.name}, **ATTACHMENT})
    a.status_of(path, {"attached": True}, {"attached": False})
    a.delete(path)


def n429_volumeattachment(a):
    a.eight_verbs(f"{STORAGE}/volumeattachments", ATTACHMENT)


def n430_volumeattributesclass(a):
    a.eight_verbs(f"{STORAGE}/volumeattributesclasses", {"driverName": "e2e.example.com", "parameters": {"a": "b"}})
