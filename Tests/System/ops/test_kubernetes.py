"""The Kubernetes manifests, with the commands of docs/admin/kubernetes.md.

A real API server validates them. There is no kubelet, so podman runs the pod template."""

import json
import os
import secrets
import shlex
import shutil
import subprocess

import pytest
import yaml
from roostkit import cleartext
from roostkit.containers import podman_with_image
from roostkit.nodes import ROOT, binary
from roostkit.rest import login, register
from roostkit.sandbox import TOOLS, Sandbox, Server, commands, download, eventually, require, upload, wait_healthy

pytestmark = [pytest.mark.long, pytest.mark.release]
KUBERNETES = TOOLS / "kubernetes/bin"
KUBECTL = f'kubectl() {{ {KUBERNETES}/kubectl --warnings-as-errors --cache-dir cache "$@"; }}\n'


def start_api_server(sandbox):
    token = secrets.token_hex(16)
    sandbox.environment["KUBECONFIG"] = str(sandbox.folder / "kubeconfig")
    sandbox.run(
        KUBECTL
        + f"""openssl genrsa -out accounts.key 2048; echo {token},admin,1,system:masters > tokens.csv
        kubectl config set-cluster test --server https://127.0.0.1:6443 --certificate-authority certs/apiserver.crt
        kubectl config set-credentials admin --token {token}
        kubectl config set-context test --cluster test --user admin; kubectl config use-context test"""
    )
    sandbox.start("etcd", f"exec {KUBERNETES}/etcd --data-dir etcd")
    sandbox.start(
        "apiserver",
        f"""exec {KUBERNETES}/kube-apiserver --etcd-servers http://127.0.0.1:2379 \\
        --bind-address 127.0.0.1 --advertise-address 127.0.0.1 --endpoint-reconciler-type none --cert-dir certs \\
        --token-auth-file tokens.csv --service-account-key-file accounts.key --service-cluster-ip-range 10.0.0.0/24 \\
        --service-account-signing-key-file accounts.key --service-account-issuer https://localhost""",
    )
    eventually(lambda: sandbox.attempt(KUBECTL + "kubectl get --raw /readyz").returncode == 0, "the API server")


def test_the_api_server_accepts_the_manifests_and_refuses_unsafe_scaling(tmp_path):
    require(KUBERNETES / "kube-apiserver")
    with Sandbox(tmp_path) as sandbox:
        start_api_server(sandbox)
        sandbox.run(f"ln -s {ROOT}/cluster .; {binary()} key new --out cluster.key")
        for heading in ("Install", "Set up HTTPS", "With an autoscaler", "Scale up"):
            sandbox.run(KUBECTL + "".join(commands("kubernetes.md", heading)))
        # kubectl refuses a second restart within a second.
        sandbox.run(KUBECTL + commands("kubernetes.md", "Change settings")[0].splitlines()[0])

        def is_refused(command):
            done = sandbox.attempt(KUBECTL + command)
            assert done.returncode == 0 or "lose their majority" in done.stderr, done.stderr
            return done.returncode != 0

        scale = "kubectl -n roost scale statefulset roost --replicas="
        eventually(lambda: is_refused(scale + "1 --dry-run=server"), "the admission policy")
        assert not is_refused(scale + "5")
        assert is_refused("kubectl apply -f cluster/kubernetes.yaml")
        sandbox.run("sed '/replicas: 3/d' cluster/kubernetes.yaml > autoscaled.yaml")
        sandbox.run(KUBECTL + "kubectl apply set-last-applied -f autoscaled.yaml; kubectl apply -f autoscaled.yaml")
        assert sandbox.run(KUBECTL + "kubectl -n roost get statefulset roost -o jsonpath={.spec.replicas}") == "5"
        assert [is_refused(f"{scale}{count}") for count in (3, 4, 3, 2, 0, 3)] == [
            True,
            False,
            False,
            True,
            False,
            False,
        ]


def test_the_https_settings_are_valid():
    settings = next(yaml.safe_load_all((ROOT / "cluster/kubernetes-https.yaml").read_text()))["data"]
    done = subprocess.run([binary(), "config", "check"], env=settings, capture_output=True, text=True, timeout=60)
    assert (done.returncode, done.stderr) == (0, "")


class Pods:
    """Does for the StatefulSet what its controller, the kubelet and the cluster's DNS would."""

    def __init__(self, sandbox):
        self.sandbox = sandbox
        manifests = yaml.safe_load_all((ROOT / "cluster/kubernetes.yaml").read_text())
        self.set = next(each for each in manifests if each["kind"] == "StatefulSet")["spec"]
        self.pod = self.set["template"]["spec"]
        (self.container,) = self.pod["containers"]
        self.security = self.pod["securityContext"]
        self.mounts = {mount["name"]: mount["mountPath"] for mount in self.container["volumeMounts"]}
        mode = self.pod["volumes"][0]["secret"]["defaultMode"]
        sandbox.run(f"""podman network create --subnet 10.77.0.0/24 pods; mkdir -p keys/..data
            podman run --rm --network none {self.container["image"]} key new > keys/..data/cluster.key
            ln -s ..data/cluster.key keys; chgrp -R {self.security["fsGroup"]} keys; chmod {mode:o} keys/cluster.key""")

    def volume(self, number):
        return self.sandbox.folder / f"data-roost-{number}"

    def start(self, number):
        name, volume = f"roost-{number}", self.volume(number)
        volume.mkdir(exist_ok=True)
        os.chown(volume, 0, self.security["fsGroup"])
        volume.chmod(0o2775)
        variables = [
            f"--env={each['name']}={each['value'].replace('$(POD)', name)}"
            for each in self.container["env"]
            if "value" in each
        ]
        self.sandbox.run(
            shlex.join(
                [
                    "podman",
                    "run",
                    "--detach",
                    "--name",
                    name,
                    "--read-only",
                    "--read-only-tmpfs=false",
                    "--cap-drop",
                    "all",
                    "--security-opt",
                    "no-new-privileges",
                    "--user",
                    "{runAsUser}:{runAsGroup}".format(**self.security),
                    "--network",
                    "pods",
                    "--network-alias",
                    f"{name}.{self.set['serviceName']}",
                    "--volume",
                    f"{volume}:{self.mounts['data']}",
                    "--volume",
                    f"./keys:{self.mounts['keys']}:ro",
                    *variables,
                    self.container["image"],
                ]
            )
        )

    def delete(self, number):
        self.sandbox.run(f"podman rm --force --time {self.pod['terminationGracePeriodSeconds']} roost-{number}")

    def url(self, number, port_name):
        (state,) = json.loads(self.sandbox.run(f"podman inspect roost-{number}"))
        port = next(port["containerPort"] for port in self.container["ports"] if port["name"] == port_name)
        return f"http://{state['NetworkSettings']['Networks']['pods']['IPAddress']}:{port}"

    def probe(self, number, name):
        request = self.container[name]["httpGet"]
        return cleartext.get(self.url(number, request["port"]) + request["path"]).status_code

    def wait_ready(self, number):
        eventually(lambda: self.probe(number, "readinessProbe") == 200, f"pod {number} to be ready")
        return Server(self.url(number, "clients"))


def test_the_pod_template_forms_a_cluster_that_scales_up_and_down(tmp_path):
    with podman_with_image(tmp_path) as sandbox:
        pods = Pods(sandbox)
        pods.start(0)
        # A node that waits for its seeds must be neither restarted nor sent clients.
        eventually(lambda: pods.probe(0, "startupProbe") == 200, "the startup probe")
        assert (pods.probe(0, "livenessProbe"), pods.probe(0, "readinessProbe")) == (200, 503)
        pods.start(1)
        pods.start(2)
        register(pods.wait_ready(0), "ada")
        ada = login(pods.wait_ready(1), "ada")
        wait_healthy(ada, 3)
        channel = ada.channel()["id"]
        file = upload(ada, channel, "plan.txt", b"the plan")

        pods.start(3)
        pods.wait_ready(3)
        wait_healthy(ada, 4)
        drain = (
            commands("kubernetes.md", "Scale down")[0]
            .partition(" -- ")[2]
            .replace("--user ada", "--token-file /dev/shm/token")
        )
        output = sandbox.run(f"podman exec -i roost-0 sh -c 'umask 077; cat > /dev/shm/token; {drain}'", ada.token)
        assert "roost-3.roost-peers:7400 removed" in output
        assert sandbox.run("podman wait roost-3") == "0\n"
        assert sandbox.run("podman start roost-3 >/dev/null; podman wait roost-3") == "2\n"
        pods.delete(3)
        wait_healthy(ada, 3)

        # The first seed must join the cluster, not bootstrap another.
        pods.delete(0)
        shutil.rmtree(pods.volume(0))
        pods.start(0)
        ada = login(pods.wait_ready(0), "ada")
        wait_healthy(ada, 3)
        assert [message["text"] for message in ada.history(channel)] == ["plan.txt"]
        assert download(ada, file) == b"the plan"
