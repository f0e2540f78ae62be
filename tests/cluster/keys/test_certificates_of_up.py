"""`troupe certificates` and `troupe kubeconfig` in the directory of `troupe up`."""
import json
import subprocess
from pathlib import Path

import pytest

from tests.harness import until


@pytest.mark.destructive
@pytest.mark.shape(masters=1, nodes=1, sets=("master.checkupPeriod=200ms", "certSANs=api.example"))
def test_up_keeps_its_kubeconfig_and_renews_everything_while_stopped(cluster, tmp_path):
    def listed():
        rows = json.loads(cluster.troupe("certificates", "list", "-o", "json"))["certificates"]
        return {(row["owner"], row["name"]): row for row in rows}

    assert "api.example" in listed()["master master-1", "apiserver"]["names"]
    Path(cluster.kubeconfig).unlink()
    until(lambda: cluster.kubectl("get", "nodes"), 60, "the master has written the kubeconfig again")
    cluster.down()
    files = {row["file"]: Path(row["file"]).read_bytes() for row in listed().values()}
    assert len(files) == 8
    cluster.troupe("certificates", "renew", "--ca")
    assert not [file for file, was in files.items() if Path(file).read_bytes() == was]
    cluster.up()
    cluster.troupe("kubeconfig", "--output", str(tmp_path / "new"))
    subprocess.run([cluster.kubectl_program, "--kubeconfig", tmp_path / "new", "get", "nodes"], check=True)
