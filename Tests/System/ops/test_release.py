"""The folder of scripts/release, used with the commands of docs/admin/verify.md on Debian 12 and 13."""

import gzip
import json
import os
import shutil
import subprocess
import sys
from types import SimpleNamespace

import pytest
from roostkit import cleartext
from roostkit.containers import prepare_storage
from roostkit.debian import booted, build_package, require_debian
from roostkit.lived_in import lived_in
from roostkit.nodes import ROOT, binary
from roostkit.publishing import (
    PUBLISHER,
    VERSION,
    commit,
    copy_checkout,
    signing_key,
    swift_that_resolves_nothing,
    write_script,
)
from roostkit.releases import PREVIOUS, data_version, needs_previous
from roostkit.rest import PASSWORD, login, register
from roostkit.sandbox import (
    DEBIAN_ROOT,
    DEBIAN_ROOTS,
    Sandbox,
    Server,
    commands,
    download,
    eventually,
    require,
    require_release_build,
    upload,
)


pytestmark = [pytest.mark.long, pytest.mark.release]
ADDRESS = "http://127.0.0.1:8000"
STEM = f"roost_{VERSION}_amd64"
SET_ADDRESS, FETCH_KEY, SHOW_KEY = commands("verify.md", "Get the key")[0].splitlines()
GET_KEY = f"{SET_ADDRESS.replace('https://PUBLISHER/FOLDER', ADDRESS)}\n{FETCH_KEY}\n"
INSTALL = GET_KEY + commands("verify.md", "Add the apt repository")[0]
VERIFY = commands("verify.md", "Verify a download")[0]


def printed(*command):
    return subprocess.check_output(command, text=True)


@pytest.fixture(scope="module")
def release(tmp_path_factory):
    """The real script in a copy of the checkout, whose build only hands over the program under test."""
    require("podman", "buildah", "gpg", DEBIAN_ROOT)
    require_release_build()
    folder = tmp_path_factory.mktemp("release")
    # The runner lets a test read the benchmarks only if its source names their folder.
    copy_checkout(folder / "tree", ".", "bench")
    swift_that_resolves_nothing(folder / "stubs")
    (folder / "roost").symlink_to(os.path.abspath(binary()))
    subprocess.run(["objcopy", "--only-keep-debug", binary(), folder / "roost.debug"], check=True)
    write_script(folder / "tree/scripts/build", f"echo {folder}")
    commit(folder / "tree")
    with signing_key() as key, Sandbox(folder) as sandbox:
        prepare_storage(sandbox)
        sandbox.environment |= PUBLISHER | key | {"PATH": f"{folder}/stubs:{os.environ['PATH']}"}
        assert sandbox.run("tree/scripts/release out --base localhost/base --fast") == f"{folder}/out\n"
        sandbox.run("podman rmi --all --force")
    return folder / "out"


@pytest.fixture(scope="module")
def previous_package(tmp_path_factory):
    """Packed from that release's commit, because an upgrade runs the maintainer scripts of both packages."""
    tree = tmp_path_factory.mktemp("previous")
    revision = json.loads(printed(PREVIOUS, "version", "--json"))["commit"].removesuffix("-dirty")
    archive = subprocess.check_output(["git", "archive", revision], cwd=ROOT)
    subprocess.run(["tar", "-xC", tree], input=archive, check=True)
    (tree / ".build").mkdir()
    (tree / ".build/checkouts").symlink_to(ROOT / ".build/checkouts")
    # Its site would need that release's MkDocs.
    write_script(tree / "scripts/docs", 'mkdir -p "$1"')
    return build_package(tree / "dist", program=PREVIOUS, tree=tree)


def serve(sandbox, release):
    """Serves a copy of the folder, and returns it."""
    served = shutil.copytree(release, sandbox.folder / "served")
    sandbox.start("web", f"exec {sys.executable} -m http.server --bind 127.0.0.1 --directory served 8000")
    eventually(lambda: cleartext.get(f"{ADDRESS}/README.txt").status_code == 200, "the web server")
    return served


@pytest.fixture(params=DEBIAN_ROOTS)
def debian(request, tmp_path, release):
    require_debian(request.param)
    with Sandbox(tmp_path) as sandbox, booted(sandbox, None, request.param) as system:
        # Debian's own mirror cannot be reached, and the system has all of Roost's dependencies.
        system.run("rm -f /etc/apt/sources.list /etc/apt/sources.list.d/*")
        system.served = serve(sandbox, release)
        yield system
    shutil.rmtree(system.served)


def change_one_byte(file, after=b""):
    """Flips one bit soon after these bytes. A second call undoes it."""
    content = bytearray(file.read_bytes())
    content[content.index(after) + len(after) + 20] ^= 1
    file.write_bytes(content)


def test_the_folder_is_complete_and_names_its_publisher(release):
    files = {f"{STEM}.{ending}" for ending in ("deb", "oci.tar", "debug.gz", "cdx.json")}
    files |= {"InRelease", "Packages", "Packages.gz", "SHA256SUMS", "SHA256SUMS.asc", "roost.gpg", "README.txt"}
    assert {file.name for file in release.iterdir()} == files | {"manual"}
    assert (release / "manual/index.html").exists()
    listed = {line.split("  ", 1)[1] for line in (release / "SHA256SUMS").read_text().splitlines()}
    present = {str(file.relative_to(release)) for file in release.rglob("*") if file.is_file()}
    assert present - listed == {"SHA256SUMS", "SHA256SUMS.asc"}
    subprocess.run(["sha256sum", "--check", "--quiet", "SHA256SUMS"], cwd=release, check=True)
    assert printed("dpkg-deb", "-f", release / f"{STEM}.deb", "Maintainer", "Homepage") == (
        f"Maintainer: Ada Publisher <ada@publisher.test>\nHomepage: {PUBLISHER['RELEASE_HOMEPAGE']}\n"
    )
    assert gzip.decompress((release / f"{STEM}.debug.gz").read_bytes()) == (release.parent / "roost.debug").read_bytes()


def test_a_download_verifies_unless_it_or_the_checksums_have_changed(release, tmp_path):
    with Sandbox(tmp_path) as sandbox:
        served = serve(sandbox, release)
        (tmp_path / "keyring").mkdir(mode=0o700)
        sandbox.environment["GNUPGHOME"] = str(tmp_path / "keyring")
        assert "Ada Publisher" in sandbox.run(GET_KEY + SHOW_KEY)
        steps = f"{GET_KEY}curl -fsSO $address/{STEM}.deb\n{VERIFY}"
        assert f"{STEM}.deb: OK" in sandbox.run(steps)
        for name, complaint in {f"{STEM}.deb": "FAILED", "SHA256SUMS": "BAD signature"}.items():
            change_one_byte(served / name)
            done = sandbox.attempt(steps)
            assert done.returncode != 0 and complaint in done.stdout + done.stderr, done.stdout + done.stderr
            change_one_byte(served / name)


def test_apt_refuses_one_changed_byte_and_installs_from_the_intact_folder(debian):
    assert debian.attempt("command -v swift").returncode != 0
    for name, after, complaint in [
        ("InRelease", b"SHA256:\n", "is not signed"),
        ("Packages.gz", b"", "Hash Sum mismatch"),
        (f"{STEM}.deb", b"data.tar", "Hash Sum mismatch"),
    ]:
        change_one_byte(debian.served / name, after)
        done = debian.attempt(INSTALL)
        assert done.returncode != 0 and complaint in done.stdout + done.stderr, f"{name}: {done.stdout}{done.stderr}"
        assert debian.attempt("test -e /usr/bin/roost").returncode != 0
        change_one_byte(debian.served / name, after)
        debian.run("rm -rf /var/lib/apt/lists/*; apt-get clean")

    debian.run(INSTALL)
    # An object store would take "./" in a URL literally.
    uris = debian.run("apt-get update --print-uris; apt-get download --print-uris roost")
    assert f"{STEM}.deb" in uris and "InRelease" in uris and "/./" not in uris, uris
    assert debian.run("roost version") == printed(binary(), "version")
    ada = register(Server().wait_ready(), "ada")
    assert ada.say(ada.channel()["id"], "hello")["text"] == "hello"


@needs_previous
def test_apt_upgrades_a_lived_in_workspace_from_the_previous_release(debian, previous_package):
    debian.receive(previous_package)
    debian.run("echo ROOST_RATE_LIMITS=off | install -D -m 600 /dev/stdin /etc/roost/roost.env")
    debian.run("apt-get install -y ./roost_*.deb")
    server = Server().wait_ready()
    assert debian.run("roost version") == printed(PREVIOUS, "version")
    workspace = lived_in(SimpleNamespace(nodes=[server]), messages=1000)
    ada = login(server, "ada")
    file = upload(ada, ada.channel()["id"], "plan.txt", b"turnips")
    configuration = debian.run("sha256sum /etc/roost/*")

    debian.run(INSTALL[: INSTALL.index("sudo apt install")])
    upgrade, roll_back = "apt upgrade -y", "apt install -y --allow-downgrades ./roost_*.deb"
    channel, said = ada.channel()["id"], []
    for command, program in (upgrade, binary()), (roll_back, PREVIOUS), (upgrade, binary()):
        said.append(ada.say(channel, f"before {command}")["id"])
        debian.run(command)
        server.wait_ready()
        assert debian.run(f"/proc/{debian.service('MainPID')}/exe version") == printed(program, "version")
        assert debian.run("sha256sum /etc/roost/*") == configuration
        assert sorted(message["id"] for message in ada.history(channel)) == sorted(said)
        workspace.check()

    if data_version(binary()) > data_version(PREVIOUS):
        ctl = f"--server {server.http} --user ada --password-file password"
        debian.run(f"umask 077; cat > password; roost ctl upgrade finalize {ctl}", PASSWORD)
    debian.run("systemctl restart roost")
    server.wait_ready()
    workspace.check()
    # The session is one that the previous release began.
    assert download(ada, file) == b"turnips"
    assert ada.say(workspace.channel_ids["general"], "after the upgrade")["text"] == "after the upgrade"
