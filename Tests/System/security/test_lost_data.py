"""A server that lost its data does not hand the workspace to a visitor."""
import os
import re
import shutil

import pytest
from roostkit import cleartext
from roostkit.archives import OPTIONS, Archive, roost, take_point
from roostkit.browser import Browser
from roostkit.bucket import Bucket
from roostkit.directories import SLAPD, Slapd, providers_option
from roostkit.files import upload
from roostkit.load import until
from roostkit.manual import runs
from roostkit.metrics import metric
from roostkit.nodes import Cluster
from roostkit.rest import PASSWORD, Person, check_problem, login, register


def sign_up(node, **more):
    body = {"username": "eve", "password": PASSWORD, **more}
    return cleartext.post(node.http + "/auth/register", json=body, timeout=30)


def needs_code(node):
    return cleartext.get(node.http + "/auth/options").json()["setup_code_required"]


def setup_code(node):
    file = node.data / "setup-code"
    return until(lambda: file.exists() and file.read_text().strip(), 30, "the setup code")


def lose_data(*nodes):
    for node in nodes:
        node.kill()
    for node in nodes:
        shutil.rmtree(node.data)


def wait_blocked(node):
    until(lambda: metric(node, "roost_bootstrap_blocked") == 1, 60, "a blocked bootstrap")
    assert "may hold a workspace" in check_problem(cleartext.get(node.http + "/ready"), 503)["detail"]
    check_problem(sign_up(node), 503)
    assert not (node.data / "identity").exists()


def doctor(node):
    return roost("doctor", *node.command()[2:], status=None).stdout


@runs("roost node init --new-workspace")
def test_a_node_waits_while_its_archive_holds_a_workspace(tmp_path):
    archive = Archive(tmp_path)
    with archive.cluster(1) as cluster:
        node, = cluster.start().nodes
        assert not needs_code(node)
        take_point(register(node, "ada"))
        lose_data(node)

        wait_blocked(node.start())
        assert "holds a workspace" in node.tail() and "roost node init --new-workspace" in node.tail()
        assert re.search(r"FAILURE +workspace .* holds a workspace", doctor(node))
        node.terminate()
        assert node.process.returncode == 0 and len(archive.clusters()) == 1

        archive.restore(node)
        login(node.start().wait_ready(), "ada")
        assert not needs_code(node)
        lose_data(node)

        wait_blocked(node.start())
        code = roost("node", "init", "--data", node.data, "--new-workspace").stdout.split()[-1]
        node.wait_ready()
        assert metric(node, "roost_bootstrap_blocked") == 0
        check_problem(sign_up(node), 403, "setup_code_required")
        assert sign_up(node, setup_code=code).json()["user"]["role"] == "admin"


def test_the_marker_makes_the_first_account_need_the_code(tmp_path):
    marker = tmp_path / "machine" / "workspace"
    with Cluster(1, [*OPTIONS, "--workspace-marker", str(marker)]) as cluster:
        node, = cluster.start().nodes
        assert not marker.exists() and not needs_code(node)
        register(node)
        until(marker.exists, 30, "the marker")
        lose_data(node)
        assert "shows an earlier workspace" in doctor(node)

        code = setup_code(node.start().wait_ready())
        node.kill()
        marker.unlink()
        assert setup_code(node.start().wait_ready()) == code
        assert (node.data / "setup-code").stat().st_mode & 0o777 == 0o600 and code not in node.tail(1_000)
        assert needs_code(node) and metric(node, "roost_setup_code_required") == 1
        assert "needs the setup code" in doctor(node)
        for guess in ({}, {"setup_code": ""}, {"setup_code": code[:-1]}, {"setup_code": "x" * 24}):
            check_problem(sign_up(node, **guess), 403, "setup_code_required")

        assert sign_up(node, setup_code=f" {code.upper()}\n").json()["user"]["role"] == "admin"
        until(lambda: marker.exists() and not (node.data / "setup-code").exists(), 30, "the end of the setup")
        assert not needs_code(node) and register(node).get("/v1/users/me").json()["role"] == "member"


@pytest.mark.long
def test_the_empty_workspace_under_a_volume_that_is_not_mounted_is_refused(tmp_path):
    marker = tmp_path / "marker"
    with Cluster(1, [*OPTIONS, "--workspace-marker", str(marker)]) as cluster:
        node, = cluster.start().nodes
        node.terminate()
        hidden = node.data.rename(cluster.folder / "hidden")
        register(node.start().wait_ready(), "ada")
        until(marker.exists, 30, "the marker")
        node.kill()
        login(node.start().wait_ready(), "ada")

        lose_data(node)
        hidden.rename(node.data)
        assert node.start().process.wait(60) == 2 and "mount the data volume" in node.tail()
        shutil.rmtree(node.data)
        assert needs_code(node.start().wait_ready())


@pytest.mark.long
@pytest.mark.skipif(not SLAPD, reason="slapd is missing; run scripts/setup --tests")
def test_a_provider_cannot_create_the_first_account_without_the_code(tmp_path):
    with Slapd(tmp_path) as slapd, Cluster(1, OPTIONS) as cluster:
        slapd.add_person("ben")
        node, = cluster.nodes
        node.options += ["--workspace-marker", str(cluster.key_file), "--ca-file", str(slapd.certificate.file),
                         *providers_option(tmp_path, {"corp": slapd.provider(starttls=True)})]
        node.start().wait_ready()
        response = cleartext.post(node.http + "/auth/login", json={"username": "ben", "password": PASSWORD}, timeout=30)
        check_problem(response, 403, "setup_code_required")
        assert sign_up(node, setup_code=setup_code(node)).status_code == 201
        assert login(node, "ben").get("/v1/users/me").json()["role"] == "member"


@pytest.mark.long
def test_what_is_left_in_the_data_directory_counts():
    with Cluster(1, OPTIONS) as cluster:
        node, = cluster.start().nodes
        register(node, "ada")
        node.terminate()
        identity = (node.data / "identity").rename(cluster.folder / "identity")
        assert node.start().process.wait(60) == 2 and "identity is missing" in node.tail()
        identity.rename(node.data / "identity")
        login(node.start().wait_ready(), "ada")

        node.terminate()
        (node.data / "identity").unlink()
        for name in ("wal", "shards"):
            shutil.rmtree(node.data / name)
        check_problem(sign_up(node.start().wait_ready()), 403, "setup_code_required")


@pytest.mark.long
def test_files_in_the_bucket_count_and_other_objects_do_not():
    with Bucket() as bucket, Cluster(1, [*OPTIONS, *bucket.options("--files-store")]) as cluster:
        for key in ("team/notes.txt", f"other/{'a' * 32}/0001/00", *(f"team/0/{number}" for number in range(1_001))):
            bucket.s3.put_object(Bucket=bucket.NAME, Key=key, Body=b"")
        node, = cluster.nodes
        node.environment.update(Bucket.ENVIRONMENT)
        ada = register(node.start().wait_ready())
        upload(ada, ada.channel()["id"], "plan.bin", os.urandom(1_000))
        lose_data(node)
        check_problem(sign_up(node.start().wait_ready()), 403, "setup_code_required")


@pytest.mark.long
def test_a_node_waits_until_it_can_read_its_archive(tmp_path):
    archive = Archive(tmp_path)
    archive.path.mkdir()
    with archive.cluster(1, "--workspace-marker", str(tmp_path / "marker")) as cluster:
        node, = cluster.nodes
        with archive.unreachable():
            wait_blocked(node.start())
            assert "cannot be read" in node.tail()
        register(node.wait_ready())
        until((tmp_path / "marker").exists, 30, "the marker")

        # Neither volume is mounted.
        lose_data(node)
        archive.path.rename(tmp_path / "unmounted")
        wait_blocked(node.start())
        assert not archive.path.exists()


@pytest.mark.long
def test_a_restored_workspace_without_accounts_needs_the_code(tmp_path):
    archive = Archive(tmp_path)
    with archive.cluster(1) as cluster:
        node, = cluster.start().nodes
        until(archive.clusters, 60, "a restore point")
        lose_data(node)
        archive.restore(node)
        check_problem(sign_up(node.start().wait_ready()), 403, "setup_code_required")
        assert sign_up(node, setup_code=setup_code(node)).status_code == 201


@pytest.mark.long
def test_one_seeds_archive_stops_the_whole_cluster_and_every_node_asks_for_the_code(tmp_path):
    archive = Archive(tmp_path)
    with Cluster(3, OPTIONS) as cluster:
        first, second, third = cluster.nodes
        third.options += archive.serve_options()
        ada = register(cluster.start().nodes[0], "ada")
        cluster.wait_replicated(ada.token)
        take_point(ada)

        lose_data(third)
        login(third.start().wait_ready(120), "ada")

        lose_data(first, second, third)
        for node in cluster.nodes:
            node.start()
        wait_blocked(third)
        until(lambda: third.peer in cleartext.get(first.http + "/ready").json()["detail"], 30, "a waiting first seed")
        check_problem(sign_up(first), 503)

        command = re.findall(r"roost (node init --new-workspace --confirm [0-9a-f]{16})", third.tail())[-1]
        assert "on the first" in roost(*command.split(), "--data", third.data, status=1).stderr
        wait_blocked(third)
        check_problem(sign_up(first), 503)

        code = roost(*command.split(), "--data", first.data).stdout.split()[-1]
        for node in cluster.nodes:
            check_problem(sign_up(node.wait_ready(120)), 403, "setup_code_required")
            assert setup_code(node) == code
        assert Person(second, sign_up(second, setup_code=code).json()).get("/v1/cluster").status_code == 200
        until(lambda: not any((node.data / "setup-code").exists() for node in cluster.nodes), 30, "the code's removal")


@pytest.mark.long
@pytest.mark.usefixtures("chromium")
def test_the_first_run_page_asks_for_the_code():
    with Cluster(1, ("--shards", "16")) as cluster:
        node, = cluster.nodes
        node.options += ["--workspace-marker", str(cluster.key_file)]
        with Browser(node.start().wait_ready().http) as page:
            page.sees("has had a workspace before", ".caution")
            for name, value in {"setup_code": "a guess", "username": "ada", "password": PASSWORD}.items():
                page.fill(name, value)
            page.click("Create account")
            page.sees("The setup code is wrong", ".field-error")
            page.fill("setup_code", setup_code(node))
            page.sign_up("ada")
