"""An archive at another provider than the files, and S3 credentials from a service account."""
import json
import time

import pytest

from roostkit import squid
from roostkit.archives import OPTIONS, Archive, BucketArchive, download, roost, take_point
from roostkit.cases import sampled
from roostkit.files import upload
from roostkit.load import until
from roostkit.nodes import Cluster
from roostkit.oidc import Provider
from roostkit.rest import login, register
from roostkit.rights import ok
from roostkit.web_identity import RoleBucket

pytestmark = pytest.mark.long

FILES_KEY = {"ROOST_S3_ACCESS_KEY_ID": "files", "ROOST_S3_SECRET_ACCESS_KEY": "files-secret"}
OWN_KEY = {"ROOST_BACKUP_S3_ACCESS_KEY_ID": BucketArchive.USER,
           "ROOST_BACKUP_S3_SECRET_ACCESS_KEY": BucketArchive.SECRET}
HERE, THERE = "http://127.0.0.1:9", "http://127.0.0.1:19"


@pytest.fixture(scope="module")
def store(tmp_path_factory):
    with Provider() as issuer, RoleBucket(tmp_path_factory.mktemp("role"), issuer) as bucket:
        bucket.s3.create_bucket(Bucket="files")
        yield bucket


@pytest.fixture
def role(store, request):
    store.issue()
    store.location = f"s3://{store.BUCKET}/{request.node.name}"
    return store


def findings(node):
    done = roost("doctor", "--json", *node.command()[2:], status=None, environment=node.environment)
    return {each["check"]: each for each in json.loads(done.stdout)["findings"]}


def post_file(person, room, content):
    file = upload(person, room, "plan.bin", content)["id"]
    ok(person.post("/v1/messages", {"channel_id": room, "text": "the plan", "file_ids": [file]}))
    return file


def test_files_use_a_role_and_the_archive_is_at_another_provider(role, tmp_path):
    files = ["--files-store", "s3://files/apart", "--s3-endpoint", role.endpoint]
    with BucketArchive(tmp_path) as archive:
        archive.store_options, archive.environment = ("--backup-s3-endpoint", archive.endpoint), OWN_KEY
        with archive.cluster(1, *files) as cluster:
            node = cluster.nodes[0]
            node.environment.update(role.environment)
            ada = register(cluster.start().nodes[0], "ada")
            file = post_file(ada, ada.channel()["id"], b"beans")
            take_point(ada)
            found = findings(node)
            assert [found[check]["status"] for check in ("bucket", "backup")] == ["ok", "ok"], found

        # Reading the archive needs no credentials for files.
        assert len(archive.clusters()) == 1
        archive.environment = {**OWN_KEY, **role.environment}
        with Cluster(1, [*OPTIONS, *files]) as restored:
            archive.restore(restored.nodes[0], *files)
            restored.nodes[0].environment.update(role.environment)
            assert download(login(restored.start().nodes[0], "ada"), file) == b"beans"


def test_credentials_are_renewed_without_a_failed_request(role):
    with role.cluster(1, "--files-store", "s3://files/renewed") as cluster:
        first = role.issue(seconds=20)
        node = cluster.nodes[0]
        ada = register(cluster.start().nodes[0], "ada")
        room = ada.channel()["id"]
        end = time.monotonic() + 45
        for number in range(10_000):
            role.issue(seconds=20)
            content = f"file {number}".encode()
            assert download(ada, post_file(ada, room, content)) == content
            take_point(ada)
            if time.monotonic() > end:
                break
        log = node.tail(100_000)
        for text in "S3 bucket unavailable", "backup is failing", "Cannot renew", first:
            assert text not in log
    role.issue()
    assert "can be restored" in role.run("verify").stdout


def test_a_refused_token_is_named_and_a_new_one_needs_no_restart(role):
    with role.cluster(1, "--files-store", "s3://files/refused") as cluster:
        role.issue(seconds=20)
        node = cluster.nodes[0]
        ada = register(cluster.start().nodes[0], "ada")
        room = ada.channel()["id"]
        take_point(ada)

        refused = role.issue(aud="another-service")
        until(lambda: "Cannot renew the S3 credentials" in node.tail(100_000), 60, "the warning")
        until(lambda: "cannot get S3 credentials" in ada.get("/v1/admin/backup").text, 90, "the backup's error")
        found = findings(node)
        listing = role.run("list", status=1).stderr
        for text in found["bucket"]["message"], found["backup"]["message"], listing:
            assert f"the token service {role.endpoint}" in text and "AWS_ROLE_ARN" in text
        assert refused not in node.tail(100_000) + json.dumps(found) + listing

        role.issue()
        take_point(ada)
        until(lambda: ada.get("/ready").json()["bucket"] == "ok", 60, "the bucket")
        assert download(ada, post_file(ada, room, b"again")) == b"again"


def test_a_file_that_the_store_calls_a_web_page_is_read_through_the_proxy(role):
    page = b"<html>The plan</html>"
    with squid.Squid([int(role.endpoint.rpartition(":")[2])]) as proxy:
        options = [*OPTIONS, *proxy.options, "--files-store", "s3://files/pages", "--s3-endpoint", role.endpoint]
        with Cluster(1, options) as cluster:
            cluster.nodes[0].environment.update({**role.environment, **squid.ENVIRONMENT})
            ada = register(cluster.start().nodes[0], "ada")
            file = post_file(ada, ada.channel()["id"], page)
            # As a store does that guesses the media type.
            stored = role.s3.list_objects_v2(Bucket="files", Prefix="pages/")["Contents"]
            (key,) = [each["Key"] for each in stored if each["Size"] == len(page)]
            role.s3.put_object(Bucket="files", Key=key, Body=page, ContentType="text/html")
            assert download(ada, file) == page


def settings(folder, *options, environment, status=0):
    done = roost("config", "print", "--json", "--data", folder / "data", "--backup-to", "s3://backups",
                 "--backup-key-file", Archive(folder).key, *options, environment=environment, status=status)
    return done.stderr if status else json.loads(done.stdout)


def test_the_archive_takes_what_it_lacks_from_the_settings_for_files(tmp_path):
    files = ("--files-store", "s3://files", "--s3-endpoint", HERE, "--s3-region", "north", "--s3-path-style", "off")
    printed = settings(tmp_path, *files, "--backup-s3-endpoint", THERE, environment={**FILES_KEY, **OWN_KEY})
    assert [printed[f"backup-s3-{name}"] for name in ("endpoint", "region", "path-style")] == [THERE, "north", "off"]
    assert printed["s3-endpoint"] == HERE and BucketArchive.SECRET not in str(printed)
    assert settings(tmp_path, *files, "--backup-s3-endpoint", f"{HERE}/", environment=FILES_KEY)


@pytest.mark.parametrize("service", [[], ["--s3-endpoint", HERE]])
def test_printed_settings_with_another_region_work_as_a_file(tmp_path, service):
    printed = settings(tmp_path, *service, "--backup-s3-region", "eu-north-1", environment=FILES_KEY)
    assert printed["backup-s3-endpoint"] == (HERE if service else "https://s3.eu-north-1.amazonaws.com")
    (tmp_path / "roost.json").write_text(json.dumps(printed))
    assert settings(tmp_path, "--config", tmp_path / "roost.json", environment=FILES_KEY) == printed


@pytest.mark.parametrize("options, environment, message", sampled([
    (["--s3-endpoint", HERE, "--backup-s3-endpoint", THERE], FILES_KEY, "requires ROOST_BACKUP_S3_ACCESS_KEY_ID"),
    (["--backup-s3-endpoint", THERE], {"AWS_ACCESS_KEY_ID": "a", "AWS_SECRET_ACCESS_KEY": "b"}, "are used only at"),
    (["--backup-s3-region", "cn-north-1"], FILES_KEY, "are used only at"),
    (["--s3-endpoint", HERE], {"AWS_WEB_IDENTITY_TOKEN_FILE": __file__, "AWS_ROLE_ARN": "role"},
     "requires AWS_ENDPOINT_URL_STS"),
    ([], {**FILES_KEY, "ROOST_BACKUP_S3_ACCESS_KEY_ID": "half"}, "must be set together"),
    (["--backup-s3-endpoint", "minio:9000"], OWN_KEY, "--backup-s3-endpoint: 'minio:9000' is not"),
    (["--backup-keep-daily", "30d"], FILES_KEY, "--backup-keep-daily: '30d' is not a number from 0 to"),
    ([], {"AWS_WEB_IDENTITY_TOKEN_FILE": "token"}, "requires AWS_ROLE_ARN"),
    ([], {"AWS_WEB_IDENTITY_TOKEN_FILE": "absent", "AWS_ROLE_ARN": "role"}, "absent is missing"),
]))
def test_unsafe_and_incomplete_settings_are_refused(tmp_path, options, environment, message):
    assert message in settings(tmp_path, *options, environment=environment, status=2)
