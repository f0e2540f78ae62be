"""The node half of a CSI driver that keeps each volume as files in /store/HANDLE. It runs in a pod.

It refuses calls that come out of order, and notes each in /store/calls.
While /store/refuse.CALL names a status code, it answers that call so, and notes it in /store/refused."""
import json
import os
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from typing import Any, Callable

import csi_pb2 as csi
import grpc
import registration_pb2 as registration
from google.protobuf.json_format import MessageToDict  # type: ignore[import]

NAME, NODE = "files.example.com", sys.argv[1]
SOCKET = f"/var/lib/kubelet/plugins/{NAME}.sock"


def is_mounted(path: str) -> bool:
    with open("/proc/self/mountinfo") as table:
        return any(line.split()[4] == os.path.realpath(path) for line in table)


def bind(source: str, at: str) -> None:
    if not is_mounted(at):
        subprocess.run(["/bin/mount", "--bind", source, at], check=True)


def unbind(at: str) -> None:
    if is_mounted(at):
        subprocess.run(["/bin/umount", at], check=True)


def stage(asked: Any) -> None:
    assert asked.publish_context["attached-to"] == NODE, "it is not attached here"
    assert asked.secrets["key"] == "open", "wrong key"
    bind(f"/store/{asked.volume_id}", asked.staging_target_path)


def publish(asked: Any) -> None:
    source = asked.staging_target_path
    if asked.volume_context["csi.storage.k8s.io/ephemeral"] == "true":
        source = f"/store/{asked.volume_id}"
        os.makedirs(source, exist_ok=True)
    else:
        assert is_mounted(source), "it is not staged"
    if asked.volume_capability.HasField("block"):
        source += "/device"
        open(asked.target_path, "a").close()
    elif not os.path.exists(asked.target_path):
        os.mkdir(asked.target_path)
    bind(source, asked.target_path)


def unpublish(asked: Any) -> None:
    assert not os.path.exists("/store/stuck"), "the disk does not answer"
    unbind(asked.target_path)
    if os.path.isfile(asked.target_path):
        os.unlink(asked.target_path)


def service(name: str, module: Any, **calls: Callable[[Any], Any]) -> Any:
    def handler(call: str) -> Any:
        def serve(asked: Any, context: Any) -> bytes:
            if os.path.exists(f"/store/refuse.{call}"):
                with open(f"/store/refuse.{call}") as code, open("/store/refused", "a") as notes:
                    notes.write(call + "\n")
                    context.abort(grpc.StatusCode[code.read()], "the driver says no")
            answer = calls[call](asked)
            with open("/store/calls", "a") as notes:
                notes.write(json.dumps({"call": call, "node": NODE, **MessageToDict(asked)}) + "\n")
            return answer.SerializeToString() if answer else b""
        request = module.DESCRIPTOR.services_by_name[name].methods_by_name[call].input_type.name
        return grpc.unary_unary_rpc_method_handler(serve, getattr(module, request).FromString)
    return grpc.method_handlers_generic_handler(f"{module.DESCRIPTOR.package}.{name}", {call: handler(call) for call in calls})


server = grpc.server(ThreadPoolExecutor(4), [
    service("Registration", registration, NotifyRegistrationStatus=lambda _: None,
            GetInfo=lambda _: registration.PluginInfo(type="CSIPlugin", name=NAME, endpoint=SOCKET, supported_versions=["1.0.0"])),
    service("Node", csi, NodeStageVolume=stage, NodePublishVolume=publish, NodeUnpublishVolume=unpublish,
            NodeUnstageVolume=lambda asked: unbind(asked.staging_target_path), NodeExpandVolume=lambda _: None,
            NodeGetInfo=lambda _: csi.NodeGetInfoResponse(node_id=f"id-{NODE}", max_volumes_per_node=1, accessible_topology={"segments": {f"{NAME}/rack": "a"}}),
            NodeGetCapabilities=lambda _: csi.NodeGetCapabilitiesResponse(capabilities=[{"rpc": {"type": 1}}, {"rpc": {"type": 3}}]))])
for path in (SOCKET, f"/var/lib/kubelet/plugins_registry/{NAME}-reg.sock"):
    server.add_insecure_port("unix://" + path)
server.start()
server.wait_for_termination()
