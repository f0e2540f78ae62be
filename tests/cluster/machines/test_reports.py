"""What users of k3s, kubeadm and microk8s have met on their machines. Each case names its public report on GitHub.

The cases of one test share a machine, and each leaves it working."""
import contextlib
import json
import re
import signal
import socketserver
import threading

import pytest

from claiming import claim, thing
from tests.harness import until
from tests.harness.pod_network import QUICK, Web
from tests.harness.site import DATA, PATIENCE

pytestmark = [pytest.mark.root, pytest.mark.timeout(1800)]
CTR = ("ctr", "--address", "/run/troupe/containerd/containerd.sock", "-n", "k8s.io")
STORE = f"{DATA}/node/containerd"
META_DB = f"{STORE}/io.containerd.metadata.v1.bolt/meta.db"
ROUTER = "10.223.0.1"


@contextlib.contextmanager
def case(report):
    """A failure shows the report."""
    try:
        yield
    except Exception:
        print("failed in", report)
        raise


def init(machine, *before):
    machine.run(*before, "troupe", "init", *QUICK, timeout=60)
    machine.bring_image()
    machine.sh(f"mkdir {DATA}/node/images; mv busybox.tar {DATA}/node/images; troupe image {DATA}/node/images/*")


def start_pod(machine, name, script="exec sleep 1d", mounts=(), **spec):
    machine.apply(thing("Pod", name, spec={"terminationGracePeriodSeconds": 0, **spec, "containers": [{
        "name": "c", "image": "busybox:1.35", "command": ["sh", "-ec", script], "volumeMounts": list(mounts)}]}))
    machine.kubectl("wait", "--for=condition=Ready", f"pod/{name}", "--timeout=60s")


def in_pod(machine, name, script):
    return machine.kubectl("exec", name, "--", "sh", "-ec", script)


def log_of(machine, role="node"):
    return machine.path(f"/var/log/troupe/{role}.log").read_text(errors="replace")


def logged(machine, text):
    until(lambda: text in log_of(machine), 60, f"the node logs {text}")


def after_power_cut(machine, script, pod="one"):
    """The script runs at the next boot, before Troupe. Afterwards the pod runs again."""
    machine.power_off()
    machine.boot()
    machine.sh(f"rm -f /var/log/troupe/*; {script}")
    machine.spawn("run", "troupe", "run")
    if pod:
        runs_again(machine, pod)


def runs_again(machine, pod):
    machine.sh("for _ in $(seq 120); do pgrep -fx 'sleep 1d' && exit; read -rt0.5 <> <(:) || :; done; false")
    until(lambda: in_pod(machine, pod, "hostname") == pod, 30, "the pod runs again")


def preflight(machine, stage):
    """What is not ok after the shell commands `stage`, which have mounts of their own."""
    done = machine.attempt("unshare", "--mount", "bash", "-ec", f"{stage}; troupe --data-dir {DATA} preflight -o json")
    return "\n".join("{verdict} {check} {found}; {fix}".format(**one)
                     for one in json.loads(done.stdout)["findings"] if one["verdict"] != "ok")


def test_what_is_said_before_the_install(site):
    a = site.machine("a")
    with case("k3s-io/k3s#7372: /var is mounted noexec"):
        assert re.search("warn disk .*noexec", preflight(a, "mount -o remount,bind,noexec /var/lib"))
    with case("k3s-io/k3s#10020: the default of 128 inotify instances runs out"):
        low = "echo 128 >/tmp/low; mount --bind /tmp/low /proc/sys/fs/inotify/max_user_instances"
        assert re.search("warn inotify .*fs.inotify.max_user_instances", preflight(a, low))
    with case("k3s-io/k3s#2940: iptables is not installed"):
        assert re.search("warn iptables .*host ports", preflight(a, "mount --bind /dev/null $(realpath /usr/sbin/iptables)"))
    with case("kubernetes/kubernetes#34954: PATH lacks /usr/sbin, as after su"):
        assert preflight(a, "PATH=/usr/local/bin:/usr/bin:/bin") == preflight(a, ":")
    with case("k3s-io/k3s#219: the CNI plugins are in another of the usual directories"):
        moved = "mount --mkdir --bind /usr/lib/cni /opt/cni/bin; mount --make-rprivate /; mount -t tmpfs x /usr/lib/cni"
        assert "not installed" not in preflight(a, moved)
    with case("flannel-io/flannel#820: the bridge of an earlier cluster is left"):
        a.sh("ip link add cni0 up type bridge; ip address add 10.244.0.1/24 dev cni0")
        assert re.search("fail ranges .*ip link delete cni0", preflight(a, ":"))
        assert "nothing was changed" in a.attempt("troupe", "init").stderr
        a.ip("link delete cni0")
    with case("k3s-io/k3s#3101: the kubelet's port is taken"):
        a.spawn("other", "/usr/bin/python3", "-c", "import socket; s = socket.create_server(('', 10250)); "
                "print('listens', flush=True); import signal; signal.pause()")
        until(lambda: a.log("other"), PATIENCE, "it listens")
        done = a.attempt("troupe", "init")
        assert "sport = :10250" in done.stdout and "nothing was changed" in done.stderr


def test_a_hardened_machine_that_had_another_cluster(site):
    a = site.machine("Shop-A")  # k3s-io/k3s#160
    a.sh(f"""rm /etc/machine-id                                  # k3s-io/k3s#1636
             sysctl -q net.ipv6.conf.{{all,default}}.disable_ipv6=1  # k3s-io/k3s#10455
             mkdir -p /var/lib/disk/lost+found /etc/cni/net.d
             ln -s disk {DATA}                                   # k3s-io/k3s#1258
             mount --bind -o noexec /var/lib/disk /var/lib/disk  # k3s-io/k3s#7372
             echo '{{"cniVersion": "0.3.1", "name": "old", "type": "calico"}}' >/etc/cni/net.d/00.conf  # k0sproject/k0s#823
             iptables -t nat -A PREROUTING -d 10.96.0.1 -j DNAT --to 10.244.9.9  # kubernetes/kubeadm#689""")
    init(a, "sh", "-c", 'umask 077; exec "$@"', "sh")
    a.apply(claim("data"))
    start_pod(a, "one", "while :; do echo alive; sleep 1; done", securityContext={"runAsUser": 1000},
              volumes=[{"name": "data", "persistentVolumeClaim": {"claimName": "data"}},
                       {"name": "memory", "emptyDir": {"medium": "Memory"}}],
              mounts=[{"name": "data", "mountPath": "/data"}, {"name": "data", "mountPath": "/sub", "subPath": "sub"},
                      {"name": "memory", "mountPath": "/memory"}])
    with case("kubernetes/kubernetes#96342: under umask 077 a pod cannot read its files"):
        in_pod(a, "one", "cat /etc/hosts /etc/resolv.conf /var/run/secrets/kubernetes.io/serviceaccount/*")
    with case("k3s-io/k3s#3704: only root can write to a local claim"):
        in_pod(a, "one", "mkdir /data/a /sub/a /memory/a")
    with case("kubernetes/kubeadm#689: rules of the earlier cluster take the API's address"):
        in_pod(a, "one", "nc -w5 kubernetes.default.svc.cluster.local. 443 -e true")
    with case("kubernetes/kubernetes#76147: the logs of a running pod are deleted"):
        a.sh("rm -r /var/log/pods/*")
        until(lambda: "alive" in a.kubectl("logs", "one"), 40, "it has a log again")
    with case("k3s-io/k3s#1552: the pause image is pruned, and no registry has it"):
        a.run(*CTR, "images", "rm", "--sync", *a.run(*CTR, "images", "ls", "-q").split())
        logged(a, "SandboxImageRestored")
        start_pod(a, "two")
    with case("kubernetes/kubernetes#96917: below a symbolic link a pod's mounts stay"):
        a.kubectl("delete", "pod", "one", "--timeout=60s")
    with case("nodes/NAME/proxy/healthz, and the node's pid"):
        assert a.kubectl("get", "--raw", "/api/v1/nodes/shop-a/proxy/healthz") == "ok"
        assert a.run("pgrep", "-f", f"{DATA}/node node$") in a.run("troupe", "status").split()
    with case("rancher/rke2#4475: the data directory is a mount point, and the reset stops"):
        a.run("troupe", "reset", "--yes")
        assert a.sh("ls /var/lib/disk; grep -c /var/lib/disk /proc/mounts").split() == ["lost+found", "1"]


@pytest.mark.long
def test_power_cuts(site):
    a = site.machine("a")
    init(a)
    start_pod(a, "one")
    with case("canonical/microk8s#3315, k3s-io/k3s#1626: it boots with another name, and its network comes late"):
        a.name = "renamed"
        after_power_cut(a, "ip address flush dev eth0", pod=None)
        until(lambda: log_of(a).count("\n") > 1, 60, "the node has started")
        a.move(a.address)
        runs_again(a, "one")
        assert a.kubectl("get", "nodes", "-o", "name") == "node/a"
    with case("k3s-io/k3s#6185: files that nobody has synced are empty"):
        after_power_cut(a, f"""find /var/lib/cni {DATA}/node/{{cni,pods}} {DATA}/*/trace {STORE}/config.toml \\
                               {STORE}/io.containerd.grpc.v1.cri -type f -exec truncate -s0 {{}} +""")
    with case("k3s-io/k3s#14220: files that can be made again are empty"):
        after_power_cut(a, f"""cd {DATA}; truncate -cs0 master/{{kubeconfig,pki/apiserver.crt}} node/masters \\
                               {{master,node}}/{{addresses,machine-ids,host-name,master-hints}}""")
    with case("k3s-io/k3s#4682: addresses of pods that are long gone stay reserved"):
        after_power_cut(a, f"""for n in $(seq 2 254); do
                                 printf 'gone%d\\r\\neth0' $n >{DATA}/node/cni/addresses/troupe/10.244.0.$n; done""")


@pytest.mark.long
def test_damaged_databases_of_containerd(site):
    a = site.machine("a")
    init(a)
    start_pod(a, "one")
    garbage = "tr '\\0' x </dev/zero | dd bs=4096 iflag=fullblock conv=notrunc status=none"
    for report, damage in {
            "k3s-io/k3s#5669: pages of meta.db": f"{garbage} of={META_DB} seek=2 count=$(($(stat -c%s {META_DB})/4096))",
            "k3s-io/k3s#3814: all of meta.db": f"{garbage} of={META_DB} count=8",
            "containerd/containerd#3671: the two disagree": f": >{STORE}/*.overlayfs/metadata.db"}.items():
        with case(report):
            after_power_cut(a, damage)
            logged(a, "RuntimeStoreRebuilt")
    with case("k3s-io/k3s#6673: containerd does not start, and containers still run"):
        pod = a.run("pgrep", "-fx", "sleep 1d")
        a.sh(f"troupe stop; {garbage} of={META_DB} count=8")
        a.spawn("run", "troupe", "run")
        logged(a, "troupe stop --pods")
        assert a.run("pgrep", "-fx", "sleep 1d") == pod
        a.sh("troupe stop --pods; troupe start")
        runs_again(a, "one")
    with case("containerd/containerd#10468: containerd runs without CRI, as when no inotify instance is free"):
        # A file in the place of the network's folder stops the same plugin, and not the other tests.
        a.sh(f"""cd {DATA}/node/cni; mv net.d kept; touch net.d
                 kill $(pgrep -P $(pgrep -f '{DATA}/node node$') -x containerd)""")
        assert "grpc.v1.cri" in until(lambda: re.search("problem: RuntimeDown.*", log_of(a)), 90, "it is said")[0]
        a.sh(f"cd {DATA}/node/cni; rm net.d; mv kept net.d")
        logged(a, "resolved: RuntimeDown")
        start_pod(a, "two")


@pytest.mark.long
def test_a_node_starts_on_a_full_disk(site):
    """canonical/microk8s#463, k3s-io/k3s#2980. Only a running node can evict pods, and say what is wrong."""
    a = site.machine("a")
    a.sh(f"mount --mkdir -t tmpfs -o size=2g disk {DATA}/node")
    init(a)
    a.sh(f"troupe stop; mount -o remount,size=$(df -k --output=used {DATA}/node | tr -dc 0-9)k {DATA}/node")
    # Like a pod that writes on, it takes every block that becomes free.
    a.spawn("filler", "/usr/bin/python3", "-c", f"""import os, time
file = os.open('{DATA}/node/filler', os.O_WRONLY | os.O_CREAT)
while True:
    try: os.write(file, bytes(4096))
    except OSError: time.sleep(0.01)""")
    a.spawn("run", "troupe", "run")
    until(lambda: "DiskAlmostFull" in a.condition("a", "MachineProblem")["message"], 60, "the node says so")
    a.stop("filler")
    a.sh(f"mount -o remount,size=2g {DATA}/node")
    until(lambda: a.condition("a", "MachineProblem")["status"] == "False", 60, "the problem ends")
    a.wait_ready("a")


class Proxy(socketserver.StreamRequestHandler):
    def handle(self):
        self.server.asked.append(self.rfile.readline().decode().split()[1])
        self.wfile.write(b"HTTP/1.1 403 Forbidden\r\n\r\n")


@pytest.mark.long
def test_joining_behind_a_proxy(site):
    a, b = site.machine("a"), site.machine("b")
    a.run("troupe", "init", "--no-node")
    line = a.run("troupe", "token", "create", "--print-join", "--master") + " " + " ".join(QUICK)
    with socketserver.TCPServer((ROUTER, 0), Proxy) as proxy:
        proxy.asked = []
        threading.Thread(target=proxy.serve_forever, daemon=True).start()
        try:
            line = "export {http,https}_proxy=http://%s:%d; exec " % proxy.server_address + line
            with case("kubernetes/kubeadm#2095: a join is interrupted, and run again"):
                b.spawn("join", "bash", "-c", line)
                until(b.path(f"{DATA}/master/config.yaml").exists, PATIENCE, "the master is admitted")
                b.stop("join", signal.SIGKILL)
                b.sh(line)
                assert len(re.findall(r"^b\s", a.run("troupe", "member", "list"), re.M)) == 1
            with case("kubernetes/kubeadm#2145, #211: the cluster's own connections go to the proxy"):
                b.load_images()
                start_pod(a, "one", "echo hello; exec sleep 1d")
                assert (a.kubectl("logs", "one"), in_pod(a, "one", "hostname"), proxy.asked) == ("hello", "one", [])
            with case("k3s-io/k3s#5973: the port of the node's balancer is taken at its start"):
                b.run("troupe", "stop")
                b.spawn("other", "/usr/bin/python3", "-c", "import socket; s = socket.create_server(('', 6444)); "
                        "print('listens', flush=True); import signal; signal.pause()")
                until(lambda: b.log("other"), PATIENCE, "it listens")
                b.run("troupe", "start")
                logged(b, "6444")
                b.stop("other")
                until(lambda: b.kubectl("--server=https://127.0.0.1:6444", "--tls-server-name=kubernetes", "get", "no"),
                      20, "the balancer serves")
            with case("k3s-io/k3s#4008: started again from another environment, the node pulls without the proxy"):
                a.kubectl("run", "two", "--image=registry.invalid/app:1")
                until(lambda: "registry.invalid:443" in proxy.asked, 30, "the pull goes to the proxy")
        finally:
            proxy.shutdown()


@pytest.mark.long
def test_the_machine_s_network_is_restarted(site):
    web = Web(site.machine("n1"), site.machine("n2"))
    first, second = web.nodes
    with case("k3s-io/k3s#5837: a tool switches forwarding off, and reverse-path filtering on"):
        second.sh("sysctl -q net.ipv4.ip_forward=0 net.ipv4.conf.{all,default,eth0}.rp_filter=1")
        web.wait_working()
    with case("k3s-io/k3s#2979: the interface goes down and up, and its routes are lost"):
        second.sh("ip link set eth0 down; ip link set eth0 up")
        second.move(second.address)
        web.wait_working()
    with case("k3s-io/k3s#5101: the MTU is lowered under running pods"):
        for node in web.nodes:
            node.ip("link set eth0 mtu 1300")
        conflist = second.path(f"{DATA}/node/cni/net.d/10-troupe.conflist")
        until(lambda: '"mtu": 1300' in conflist.read_text(), 30, "new pods get the new MTU")
        start_pod(first, "new", "head -c 1000000 /dev/zero >/tmp/large; exec httpd -f -p 80 -h /tmp", nodeName="n2")
        assert in_pod(first, "new", "cat /sys/class/net/eth0/mtu") == "1300"
        address = first.get("pod", "new")["status"]["podIP"]
        for node in web.nodes:
            until(lambda at=node: web.in_pod(at, f"wget -qO- http://{address}/large | wc -c") == "1000000", 30,
                  "an old pod gets a large answer")
