"""A master does not start with a configuration file that it understands only in part."""
import pytest

from tests.cluster.keys.machine import Machine

ENCRYPTION = """apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
- resources: [secrets]
  providers:
  - aesgcm: {keys: [{name: one, secret: MDEyMzQ1Njc4OTAxMjM0NQ==}]}
  - identity: {}
"""
POLICY = """apiVersion: audit.k8s.io/v1
kind: Policy
metadata: {name: all, creationTimestamp: null}
rules:
- level: Metadata
  verbs: [create]
  resources: [{group: "", resources: [secrets]}]
"""
WEBHOOK = """apiVersion: v1
kind: Config
preferences: {}
clusters: [{name: a, cluster: {server: "http://127.0.0.1:9/events"}}]
users: [{name: a, user: {token: word, username: jane}}]
contexts: [{name: a, context: {cluster: a, user: a}}]
current-context: a
"""
SETTINGS = "enableAdmissionPlugins: [AlwaysPullImages]\nclusterName: mine\n"
FILES = {"encryptionProviderConfig": ENCRYPTION, "auditPolicyFile": POLICY, "auditWebhookConfigFile": WEBHOOK,
         "--config": SETTINGS}


def options(folder, name, text):
    """Writes the file, and returns the options that name it."""
    file = folder / name.strip("-")
    file.write_bytes(text.encode())
    file.chmod(0o600)
    return [name, file] if name == "--config" else ["--set", f"{name}={file}"]


def refusal(folder, name, text):
    machine = Machine(folder)
    given = options(folder, name, text)
    said = machine.refusal("master", "--new-cluster", *given, *machine.sets("master"))
    assert str(folder / name.strip("-")) in said
    return said


@pytest.mark.parametrize("name", FILES)
@pytest.mark.parametrize("spoil, said", [
    (lambda text: f"{text}---\n{text}", "2 YAML documents"),
    (lambda text: text + text.splitlines()[0], "given twice"),
    (lambda text: text + "colour: red\n", "colour")], ids=["second-document", "doubled-key", "unknown-field"])
def test_every_file_is_read_whole(tmp_path, name, spoil, said):
    assert said in refusal(tmp_path, name, spoil(FILES[name]))


@pytest.mark.parametrize("name, right, wrong, said", [
    ("encryptionProviderConfig", "[secrets]", "[Secrets]", "lower case"),
    ("encryptionProviderConfig", "[secrets]", "[secret]", "write secrets"),
    ("encryptionProviderConfig", "  providers:", "  resource: [configmaps]\n  providers:", "resources[0].resource:"),
    ("auditPolicyFile", "verbs:", "verb:", "rules[0].verb: unknown field"),
    ("auditPolicyFile", "[create]", "create", "rules[0].verbs: it must be a list"),
    ("auditPolicyFile", "verbs: [create]", "namespaces: [no]", "rules[0].namespaces[0]: it must be a string"),
    ("auditPolicyFile", "verbs: [create]", "omitManagedFields: 'true'", "true or false"),
    ("auditPolicyFile", "[secrets]", "[Secrets]", "lower case"),
    ("auditPolicyFile", "[secrets]", "[secret]", "write secrets"),
    ("auditPolicyFile", 'group: ""', "group: apps/v1", "without a version"),
    ("auditWebhookConfigFile", "server:", "certificate-autority: ca, server:", "certificate-autority: unknown"),
    ("--config", "clusterName: mine", "oidcRequiredClaim: {team: [a]}", "plain values")])
def test_a_mistake_is_refused_by_name(tmp_path, name, right, wrong, said):
    assert said in refusal(tmp_path, name, FILES[name].replace(right, wrong))


@pytest.mark.parametrize("typo", ["secret:", "secret ", ""])
def test_a_typo_beside_a_key_does_not_print_it(tmp_path, typo):
    said = refusal(tmp_path, "encryptionProviderConfig", ENCRYPTION.replace("secret: ", typo))
    assert "unknown field" in said and "MDEy" not in said


@pytest.mark.parametrize("mistake", ["enableAdmissionPlugins=AlwaysPullImage", "controllers=none-such",
                                     "auditPolicyFile=/none/such"])
def test_a_refused_founding_does_not_keep_the_mistake(tmp_path, mistake):
    with Machine(tmp_path) as master:
        master.refusal("master", "--new-cluster", *master.sets("master", mistake))
        master.serve("--new-cluster")


def test_a_settings_file_in_an_empty_data_directory_is_kept_and_explained(tmp_path):
    machine = Machine(tmp_path)
    machine.dir.mkdir(exist_ok=True)
    (machine.dir / "config.yaml").write_text("eventTTL: 2h\n")
    assert "name it with --config" in machine.refusal("master", "--new-cluster", *machine.sets("master"))
    assert (machine.dir / "config.yaml").read_text() == "eventTTL: 2h\n"


def test_files_as_editors_and_templates_save_them_take_effect(tmp_path):
    def dressed(text):
        return f"\ufeff---\n# made by a template\n---\n{text}---\n".replace("\n", "\r\n")
    with Machine(tmp_path) as master:
        given = [word for name, text in FILES.items() for word in options(tmp_path, name, dressed(text))]
        master.serve("--new-cluster", *given)
        master.kubectl("create", "secret", "generic", "mine", "--from-literal=password=hunter2hunter2")
        master.troupe("snapshot", "save", tmp_path / "snapshot")
        stored = (tmp_path / "snapshot").read_bytes()
        assert b"secrets/default/mine" in stored and b"aHVudGVyMmh1bnRlcjI" not in stored
        assert master.kubectl("config", "current-context").strip().endswith("@mine")
        assert "username has no effect" in master.log.read_text()
    with (master.dir / "config.yaml").open("a") as file:
        file.write("clusterName: other\n")
    assert f"{master.dir}/config.yaml: clusterName: it is given twice" in master.refusal("master")


@pytest.mark.parametrize("text, words", [("clusterNam: a\n", "unknown key"), ("apiPort: many\n", "apiPort")])
def test_an_error_in_the_settings_is_printed_once(tmp_path, text, words):
    assert refusal(tmp_path, "--config", text).count(words) == 1
