"""docs/install.md and docs/tutorial.md, followed literally on machines that share nothing."""
from concurrent.futures import ThreadPoolExecutor

import pytest

from cluster import SLOWNESS

from tests.harness import until
from tests.harness.kinds import Archived, Packaged
from tests.harness.packages import released_program
from tests.harness.pages import Page
from tests.harness.site import DATA, PATIENCE, Machine, Site
from tests.harness.traces import assert_as_before, traces

pytestmark = [pytest.mark.root, pytest.mark.timeout(900 * SLOWNESS)]


class Copied:
    """A kind of machine: this system, without systemd, with the program copied to it."""

    def boot(self, site: Site, name: str) -> Machine:
        """A new machine that has kubectl and all that a node needs, but no Troupe."""
        return site.machine(name, program=None)

    def install(self, machine: Machine, page: Page) -> None:
        """The section "Get Troupe", also over an earlier version."""
        machine.install()

    def start_released(self, machine: Machine, program: str, role: str, *words: str) -> None:
        """`troupe ROLE WORDS` of the released version, as its own install page says."""
        machine.install(program)
        machine.start(role, *words)


KINDS = [pytest.param(Copied(), id="copied"), pytest.param(Archived(), id="archive", marks=pytest.mark.long),
         pytest.param(Packaged(), id="package", marks=pytest.mark.long)]


def pods(master):
    """Who runs where, in which container."""
    return {pod["metadata"]["name"]: (pod["spec"]["nodeName"], status["containerID"], status["restartCount"])
            for pod in master.get("pods")["items"] for status in pod["status"]["containerStatuses"] if status["ready"]}


def ready_nodes(master):
    return {node["metadata"]["name"] for node in master.get("nodes")["items"] for c in node["status"]["conditions"]
            if (c["type"], c["status"]) == ("Ready", "True")}


def answer_of(machine, node):
    return machine.run("curl", "-sS", "--max-time", "5", f"{node.address}:30080")


def reset(page, master, machine, before):
    master.environment["NODE"] = machine.name
    page.follow("Move its pods away", master)
    said = page.follow("Give it back", machine, stdin="yes\n")
    assert_as_before(machine, before)
    return said


@pytest.mark.parametrize("kind", KINDS)
def test_one_machine_grows_runs_an_application_and_shrinks(site, kind):
    page = Page("install.md")
    a, b, c, d = machines = [kind.boot(site, name) for name in "abcd"]
    for machine in machines:
        kind.install(machine, page)
    before = {machine: traces(machine) for machine in (c, d)}

    printed = page.follow("One machine", a)
    assert ready_nodes(a) == {"a"}
    first_line = next(line for line in printed.splitlines() if line.endswith(" --master") and "--token" in line)
    with ThreadPoolExecutor() as side_by_side:
        list(side_by_side.map(Machine.sh, (b, c, d), (first_line, page.follow("Three masters", a),
                                                      page.follow("Nodes", a))))
    assert ready_nodes(a) == {"a", "b", "c", "d"}
    until(lambda: sorted(row.split()[2] for row in page.follow("Three masters", a, 1).splitlines()[1:])
          == ["leader", "voter", "voter"], PATIENCE, "three masters vote")

    for machine in machines:
        machine.bring_image()
        page.follow("Images", machine)
    assert page.follow("An application", a).splitlines()[-1] in pods(a)
    until(lambda: answer_of(b, d) in pods(a), PATIENCE, "the node port answers")

    assert "kubectl delete node d" in reset(page, a, d, before[d])
    page.follow("Delete its Node", a)
    assert "The master c has left" in reset(page, a, c, before[c])
    assert [node["metadata"]["name"] for node in a.get("nodes")["items"]] == ["a", "b"]
    assert [row.split()[0] for row in a.run("troupe", "member", "list").splitlines()[1:]] == ["a", "b"]
    until(lambda: len(pods(a)) == 4 and answer_of(a, b) in pods(a), PATIENCE, "the application has moved")
    assert set(page.blocks) - page.followed <= {"The package", "The archive", "Upgrade"}


@pytest.mark.long
def test_a_single_machine_with_the_package(site):
    """Small enough for tests/e2e/in-virtual-machine on a busy machine."""
    page, kind = Page("install.md"), Packaged()
    machine = kind.boot(site, "a")
    kind.install(machine, page)
    before = traces(machine)
    assert " Ready " in page.follow("One machine", machine)
    machine.bring_image()
    page.follow("Images", machine)
    assert page.follow("An application", machine).splitlines()[-1] in pods(machine)
    assert "DELETE THE CLUSTER" in page.follow("Give it back", machine, stdin="yes\n")
    assert_as_before(machine, before)


@pytest.mark.long
@pytest.mark.timeout(3600 * SLOWNESS)  # the released program may have to be built
@pytest.mark.parametrize("kind", KINDS)
def test_a_cluster_of_the_released_version_is_upgraded_and_no_pod_restarts(site, kind):
    released = released_program()
    page = Page("install.md")
    a, b, c, d = machines = [kind.boot(site, name) for name in "abcd"]

    def join(machine, role, *words):
        line = a.troupe("token", "create", "--print-join-command", *(["--master"] if role == "master" else []))
        kind.start_released(machine, released, *line.split()[1:], *words)

    kind.start_released(a, released, "master", "--new-cluster")
    a.wait_serving()
    for master in (b, c):
        join(master, "master")
        master.wait_serving()
    join(c, "node", "--set", "name=c-node")  # that version refuses the master's name
    join(d, "node")
    a.wait_ready("c-node", "d")
    for node in (c, d):
        node.load_images()
    c.environment["KUBECONFIG"] = a.environment["KUBECONFIG"] = f"{DATA}/master/kubeconfig"
    page.follow("An application", c)
    running = pods(a)
    assert {node for node, _, _ in running.values()} == {"c-node", "d"}

    for machine in machines:
        kind.install(machine, page)
        page.follow("Upgrade", machine)
        assert all(process.wait(PATIENCE * SLOWNESS) == 0 for process in machine.processes.values())
        assert answer_of(a, d) in running
    a.kubectl("scale", "deployment/web", "--replicas=8")  # the new nodes have looked at their pods by then
    a.kubectl("rollout", "status", "deployment/web")
    assert running.items() <= pods(a).items()

    a.environment["NODE"] = "c-node"
    page.follow("Move its pods away", a)
    page.follow("Give it back", c, stdin="yes\n")
    assert ready_nodes(a) == {"d"}
    left = traces(c) - {f"file {DATA}/node.env"}  # the package's own
    assert not [line for line in left if f"{DATA}/node" in line or "cbr0" in line or "containerd-shim" in line]


@pytest.mark.long
def test_the_tutorial(site):
    page, machine = Page("tutorial.md"), site.machine("mine")
    before = traces(machine)
    assert " Ready " in page.follow("Make a cluster", machine)
    machine.bring_image()
    Page("install.md").follow("Images", machine)
    assert page.follow("Run an application", machine).splitlines()[-1] in pods(machine)
    assert "not enough cpu" in page.follow("Break the rollout", machine)
    assert "successfully rolled out" in page.follow("Break the rollout", machine, 1)
    assert "app=wbe" in page.follow("Break the Service", machine)
    assert page.follow("Break the Service", machine, 1).splitlines()[-1].startswith("web-")
    assert "kubectl create" in page.follow("Look inside", machine)
    assert "DELETE THE CLUSTER" in page.follow("Clean up", machine, stdin="yes\n")
    assert_as_before(machine, before)
    assert page.followed == set(page.blocks)
