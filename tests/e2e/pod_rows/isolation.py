"""Who a container is and what it may do: users, user namespaces, host names, huge pages."""
import subprocess

from cluster import expect
from pod_rows.stage import Stage, mount, pod, row, same, sh

EFFECTIVE_USER = '#include <stdio.h>\n#include <unistd.h>\nint main(void) { printf("%d\\n", geteuid()); }'


@row("59 60 61 62 63 64 66 security contexts")
def contexts(c: Stage) -> None:
    subprocess.run(["gcc", "-static", "-xc", "-o", c.path("euid"), "-"], input=EFFECTIVE_USER, text=True, check=True)
    rows = {"pods": ("id -u; id -g; cat /proc/sys/kernel/shm_rmid_forced", {}, "1001\n2002\n1"),
            "own": ("id -u; id -g", {"runAsUser": 65534, "runAsGroup": 3003}, "65534\n3003"),
            "root": ("touch /checkfile && ip link add dummy0 type dummy 2>&1 | grep -o 'not permitted'",
                     {"runAsUser": 0, "privileged": False, "readOnlyRootFilesystem": False}, "not permitted"),
            "rises": ("/k/euid", {"allowPrivilegeEscalation": True}, "0"),
            "stays": ("/k/euid", {"allowPrivilegeEscalation": False}, "1001")}
    c.output(pod("users", *(sh(script, name, securityContext=context, volumeMounts=[mount("k")]) for name, (script, context, _) in rows.items()),
                 initContainers=[sh("cp /euid /k; chmod 4755 /k/euid", securityContext={"runAsUser": 0}, volumeMounts=[mount("k"), mount("euid")])],
                 volumes=[{"name": "k", "emptyDir": {"medium": "Memory"}}, {"name": "euid", "hostPath": {"path": c.path("euid")}}],
                 securityContext={"runAsUser": 1001, "runAsGroup": 2002, "sysctls": [{"name": "kernel.shm_rmid_forced", "value": "1"}]}))
    same({name: c.kubectl("logs", "users", "-c", name).strip() for name in rows}, {name: one[2] for name, one in rows.items()})


@row("25 managed-hosts; full and overridden host names")
def hosts(c: Stage) -> None:
    script = "grep -c '^# Kubernetes-managed hosts file.' /etc/hosts; hostname"
    same(c.output(pod("long-name", sh(script), subdomain="sub", setHostnameAsFQDN=True)), "1\nlong-name.sub.default.svc.cluster.local")
    same(c.output(pod("own-hosts", sh(script, volumeMounts=[mount("h", "/etc/hosts")]), hostnameOverride="other.example.com",
                      volumes=[{"name": "h", "hostPath": {"path": c.path("hosts"), "type": "FileOrCreate"}}])), "0\nother.example.com")
    same(c.output(pod("nodes-hosts", sh(script), hostNetwork=True))[0], "0")


@row("user namespaces: ids of its own for each pod, or a refusal that says what it takes")
def own_users(c: Stage) -> str:
    main = sh(volumeMounts=[mount("k"), mount("i")])
    volumes = [{"name": "k", "emptyDir": {}}, {"name": "i", "image": {"reference": "hello:1"}}]
    names = ("shifted-0", "shifted-1")
    c.create(*(pod(name, main, hostUsers=False, volumes=volumes) for name in names))
    if not any(one["features"].get("userNamespaces") for one in c.get("node", "node-1")["status"].get("runtimeHandlers", [])):
        c.told(names[0], "that takes containerd 2.0")
        c.kubectl("delete", "pod", *names, "--wait=false")
        return "this runtime has none: only the refusal was tried"
    firsts = set()
    for name in names:
        c.phase(name, "Running")
        inner, first, *rest = c.inside(name, "cat /proc/self/uid_map; touch /k/f; stat -Lc %u /k/f /var/run/secrets/*/*/token; ls /i/hello").split()
        same((inner, rest), ("0", ["65536", "0", "0", "/i/hello"]))
        firsts.add(int(first))
    expect(len(firsts) == 2 and min(firsts) >= 65536, f"two ranges: {firsts}")
    return f"root is {sorted(firsts)}"


@row("huge pages: a volume as large as the limit; no more than the node has")
def huge_pages(c: Stage) -> str:
    if c.get("node", "node-1")["status"]["allocatable"].get("hugepages-2Mi", "0") == "0":
        return "skipped: the node sees no pages of 2 MiB"
    main = sh("echo $PAGES; stat -fc '%t %S %b' /h", volumeMounts=[mount("h")], resources={"limits": {"hugepages-2Mi": "4Mi", "memory": "64Mi"}},
              env=[{"name": "PAGES", "valueFrom": {"resourceFieldRef": {"resource": "limits.hugepages-2Mi", "divisor": "1Mi"}}}])
    same(c.output(pod("huge", main, volumes=[{"name": "h", "emptyDir": {"medium": "HugePages"}}])), "4\n958458f6 2097152 2")
    c.create(pod("huger", sh(resources={"limits": {"hugepages-2Mi": "1Ti", "memory": "64Mi"}})))
    c.told("huger", "Insufficient hugepages-2Mi")
    return ""
