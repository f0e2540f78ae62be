"""Stands in for systemd-logind on the test's own bus. The machine shuts down while /run/shutdown is there;
/run/out/diary says when a lock is taken and given back."""
import os
import select
import sys
from contextlib import suppress

from jeepney import DBusAddress, MessageType, message_bus, new_method_return, new_signal
from jeepney.io.blocking import open_dbus_connection

MANAGER = DBusAddress("/org/freedesktop/login1", interface="org.freedesktop.login1.Manager")
bus = open_dbus_connection(sys.argv[1], enable_fds=True)
bus.send_and_get_reply(message_bus.RequestName("org.freedesktop.login1"))
diary = open("/run/out/diary", "a", buffering=1)
shuts_down = False
locks: list[int] = []
while True:
    if shuts_down != os.path.exists("/run/shutdown"):
        shuts_down = not shuts_down
        bus.send(new_signal(MANAGER, "PrepareForShutdown", "b", (shuts_down,)))
    for closed in select.select(locks, [], [], 0)[0]:
        locks.remove(closed)
        diary.write("released\n")
    with suppress(TimeoutError):
        call = bus.receive(timeout=0.05)
        if call.header.message_type != MessageType.method_call:
            continue
        if call.body[0] == MANAGER.interface:
            value = {"PreparingForShutdown": ("b", shuts_down), "InhibitDelayMaxUSec": ("t", 1000_000_000)}[call.body[1]]
            bus.send(new_method_return(call, "v", (value,)))
            continue
        assert call.body[::3] == ("shutdown", "delay"), call
        ours, theirs = os.pipe()
        bus.send(new_method_return(call, "h", (theirs,)))
        os.close(theirs)
        locks.append(ours)
        diary.write("locked\n")
