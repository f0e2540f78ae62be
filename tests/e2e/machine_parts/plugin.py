"""A device plugin for example.com/zero: each file in /run/zeros is a device, and says its health."""
import os
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import device_plugin_pb2 as wire
import grpc

FOLDER = "/var/lib/kubelet/device-plugins"
ZEROS = Path("/run/zeros")


def watch(_: Any, call: Any) -> Iterator[Any]:
    told = None
    while call.is_active():
        now = wire.Devices(all=[{"id": f.name, "health": f.read_text()} for f in sorted(ZEROS.iterdir())])
        if now != told:
            yield (told := now)
        time.sleep(0.05)


def prefer(asked: Any, _: Any) -> Any:
    """The last ones."""
    return wire.IdsOfEach(containers=[{"ids": sorted(one.available)[-one.count:]} for one in asked.containers])


def allocate(asked: Any, _: Any) -> Any:
    return wire.Grants(containers=[{
        "env": {"ZEROS": "".join(one.ids)}, "mounts": [{"container_path": "/zeros", "host_path": str(ZEROS), "read_only": True}],
        "files": [{"container_path": f"/dev/zero-{name}", "host_path": "/dev/zero", "permissions": "rw"} for name in one.ids]} for one in asked.containers])


def prepare(asked: Any, _: Any) -> Any:
    Path("/run/out/prepared-" + "".join(asked.ids)).touch()
    return wire.Nothing()


def to_bytes(message: Any) -> Any:
    return message.SerializeToString()


unary = grpc.unary_unary_rpc_method_handler
service = grpc.method_handlers_generic_handler("v1beta1.DevicePlugin", {
    "GetDevicePluginOptions": unary(lambda *_: wire.Options(prepares=True, prefers=True), None, to_bytes),
    "ListAndWatch": grpc.unary_stream_rpc_method_handler(watch, None, to_bytes),
    "GetPreferredAllocation": unary(prefer, wire.Choices.FromString, to_bytes),
    "Allocate": unary(allocate, wire.IdsOfEach.FromString, to_bytes),
    "PreStartContainer": unary(prepare, wire.Ids.FromString, to_bytes)})
while True:  # a node that starts removes the socket
    server = grpc.server(ThreadPoolExecutor(4), [service])
    server.add_insecure_port(f"unix://{FOLDER}/zero.sock")
    server.start()
    with grpc.insecure_channel(f"unix://{FOLDER}/kubelet.sock") as node:
        register = node.unary_unary("/v1beta1.Registration/Register", to_bytes)
        for version, resource in (("v1alpha", "example.com/old"), ("v1beta1", "cpu"), ("v1beta1", "example.com/zero")):
            try:
                register(wire.Greeting(version=version, endpoint="zero.sock", resource=resource), wait_for_ready=True)
            except grpc.RpcError as why:
                print(resource, why.code().name, flush=True)
    while os.path.exists(f"{FOLDER}/zero.sock"):
        time.sleep(0.05)
    server.stop(0).wait()
