"""The configuration file and the environment of `roost serve`: they mean what they say, or say why not."""
import json
import os
import subprocess

import pytest

from roostkit.cases import sampled
from roostkit.nodes import binary


def config(verb, tmp_path, content=None, variables=None):
    """`roost config print --json` or `check`, with a file of that content."""
    command = [binary(), "config", verb] + (["--json"] if verb == "print" else [])
    if content is not None:
        path = tmp_path / "roost.json"
        path.write_bytes(content if isinstance(content, bytes) else content.encode())
        command += ["--config", str(path)]
    environment = {k: v for k, v in os.environ.items() if not k.startswith("ROOST_")}
    return subprocess.run(command, capture_output=True, text=True, timeout=20, stdin=subprocess.DEVNULL,
                          env=environment | (variables or {}))


@pytest.mark.parametrize(("content", "name", "expected"), sampled([
    ({"shards": 64}, "shards", "64"), ({"shards": "64"}, "shards", "64"), ({"shards": 64.0}, "shards", "64"),
    ({"rate-limits": False}, "rate-limits", "off"), ({"rate-limits": True}, "rate-limits", "on"),
    ({"rate-limits": "off"}, "rate-limits", "off"), ({"rate-limits": "No"}, "rate-limits", "off"),
    ({"rate-limits": 0}, "rate-limits", "off"), ({"rate-limits": None}, "rate-limits", "on"),
    ({"listen": 8181}, "listen", "127.0.0.1:8181"), ({"listen": "8181"}, "listen", "127.0.0.1:8181"),
    ({"listen": "[::]:8181"}, "listen", "[::]:8181"), ({"listen": ["0.0.0.0:8181"]}, "listen", "0.0.0.0:8181"),
    ({"metrics-listen": 9100}, "metrics-listen", "127.0.0.1:9100"), ({"dead-after": 60}, "dead-after", "60"),
    ({"seeds": ["a:7400", "b:7400"]}, "seeds", "a:7400,b:7400"), ({"seeds": "a:7400, b:7400"}, "seeds", "a:7400,b:7400"),
    ({"seeds": []}, "seeds", None), ({"log-level": "DEBUG"}, "log-level", "debug"),
    ({"log-format": "JSON"}, "log-format", "json"),
    ({"registration": "Open"}, "registration", "open"),
    ({"webhook-allow": ["10.0.0.7:9000", "[::1]:80"]}, "webhook-allow", "10.0.0.7:9000,[::1]:80"),
    ({"webhook-allow": "10.0.0.7:9000, 10.0.0.8:80"}, "webhook-allow", "10.0.0.7:9000,10.0.0.8:80"),
    ({"preview-allow": "none"}, "preview-allow", "none"), ({"webhook-allow": "10.0.0.7:80"}, "preview-allow", None),
    ({"preview-allow": ["10.0.0.7:80"]}, "preview-allow", "10.0.0.7:80"),
    ({"webhook-ports": [443, 8443]}, "webhook-ports", "443,8443"), ({"webhook-ports": 443}, "webhook-ports", "443"),
    ({"clamd": "/run/clamav/clamd.ctl"}, "clamd", "/run/clamav/clamd.ctl"), ({"clamd": "av:3310"}, "clamd", "av:3310"),
    ({"file-size-max": "500m"}, "file-size-max", "500M"), ({"file-size-max": 2048}, "file-size-max", "2K"),
    ({"file-quota": "20G"}, "file-quota", "20G"), ({"workspace-file-quota": "500g"}, "workspace-file-quota", "500G"),
]))
def test_values_are_taken_as_people_write_them(tmp_path, content, name, expected):
    shown = config("print", tmp_path, json.dumps(content))
    assert shown.returncode == 0, shown.stderr
    assert json.loads(shown.stdout).get(name) == expected


@pytest.mark.parametrize(("key", "meant"), sampled([
    ("shard", "shards"), ("Shards", "shards"), ("rate_limits", "rate-limits"), ("ratelimits", "rate-limits"),
    ("rateLimit", "rate-limits"), ("lisen", "listen"), ("peer_listen", "peer-listen"),
    ("peerAdvertise", "peer-advertise"),
    ("cluster-key", "cluster-key-file"), ("tls-certificate", "tls-cert"), ("regstration", "registration"),
    ("log_levl", "log-level"), ("sedes", "seeds"), ("deadafter", "dead-after"), ("dat", "data")]))
def test_an_unknown_key_is_refused_with_the_one_that_was_meant(tmp_path, key, meant):
    refused = config("check", tmp_path, json.dumps({key: 1}))
    assert refused.returncode == 2
    assert f"'{key}'" in refused.stderr and f"'{meant}'" in refused.stderr, refused.stderr


def test_a_key_that_is_like_none_is_refused_with_all_of_them(tmp_path):
    refused = config("check", tmp_path, '{"colour": "red"}')
    assert refused.returncode == 2 and "'colour'" in refused.stderr and "peer-listen" in refused.stderr


@pytest.mark.parametrize(("content", "line"), sampled([
    ('{\n  "shards": 64,\n}', 3), ('{\n  "shards": 64\n  "listen": 8080\n}', 3), ("{\n  'shards': 64\n}", 2),
    ('{\n  // more\n  "shards": 64\n}', 2), ('{\n  "shards": 064\n}', 2), ('{"shards": 64', 1), ("", 1),
    ("shards = 64\n", 1),
    ('{\n"data": "a",\n"data": "b"}', 3), ('{"data": "a\nb"}', 1), ("[]", 1), ('{"shards": 64}\n\n}', 3)]))
def test_a_syntax_error_is_told_with_its_line(tmp_path, content, line):
    refused = config("check", tmp_path, content)
    assert refused.returncode == 2
    assert f"line {line}:" in refused.stderr and "roost.json" in refused.stderr, refused.stderr


@pytest.mark.parametrize(("content", "word"), sampled([
    ({"shards": 8}, "shards"), ({"shards": 64.5}, "64.5"), ({"shards": True}, "shards"), ({"listen": 80800}, "80800"),
    ({"rate-limits": "perhaps"}, "perhaps"), ({"seeds": {"a": 1}}, "seeds"), ({"seeds": [["a:1"]]}, "seeds"),
    ({"seeds": [7400]}, "7400"), ({"data": ""}, "data"), ({"webhook-allow": "10.0.0.7:80,db:80"}, "'db:80'"),
    ({"webhook-allow": "10.0.0.7"}, "--webhook-allow"), ({"clamd": "clamd"}, "--clamd"),
    ({"webhook-ports": "443,https"}, "'https'"), ({"webhook-ports": 0}, "--webhook-ports"),
    ({"file-size-max": "9G"}, "up to 8G"), ({"file-size-max": "0"}, "--file-size-max"),
    ({"file-quota": "much"}, "--file-quota"), ({"workspace-file-quota": "0"}, "--workspace-file-quota")]))
def test_a_value_that_makes_no_sense_names_its_option(tmp_path, content, word):
    refused = config("check", tmp_path, json.dumps(content))
    assert refused.returncode == 2 and word in refused.stderr, refused.stderr


def test_a_file_with_a_byte_order_mark_is_read(tmp_path):
    assert config("check", tmp_path, b'\xef\xbb\xbf{"shards": 64}').returncode == 0


def test_what_is_printed_can_be_read_again(tmp_path):
    shown = config("print", tmp_path, '{"shards": 64, "rate-limits": false, "seeds": ["a:1", "b:1"]}').stdout
    again = config("print", tmp_path, shown)
    assert again.returncode == 0, again.stderr
    assert again.stdout == shown


@pytest.mark.parametrize(("variable", "meant"), sampled([
    ("ROOST_SHARD", "ROOST_SHARDS"), ("ROOST_PEERLISTEN", "ROOST_PEER_LISTEN"), ("ROOST_RATE_LIMIT", "ROOST_RATE_LIMITS"),
    ("ROOST_COLOUR", None)]))
def test_an_unknown_variable_is_a_warning(tmp_path, variable, meant):
    checked = config("check", tmp_path, variables={variable: "1"})
    assert checked.returncode == 0 and checked.stdout == "The node can start, but correct the warning above.\n"
    assert variable in checked.stderr and (meant or "") in checked.stderr


def test_known_variables_are_none(tmp_path):
    known = {"ROOST_SHARDS": "64", "ROOST_SERVER": "http://a:1", "ROOST_RATE_LIMITS": "0"}
    checked = config("check", tmp_path, variables=known)
    assert checked.returncode == 0 and not checked.stderr, checked.stderr


BUCKET = {"ROOST_FILES_STORE": "s3://files/roost", "ROOST_S3_ACCESS_KEY_ID": "id",
          "ROOST_S3_SECRET_ACCESS_KEY": "only-for-the-node"}


def test_a_bucket_of_files_is_printed_without_its_secret(tmp_path):
    shown = config("print", tmp_path, variables=BUCKET | {"ROOST_S3_ENDPOINT": "http://127.0.0.1:9/"})
    assert shown.returncode == 0 and not shown.stderr, shown.stderr
    printed = json.loads(shown.stdout)
    assert printed["files-store"] == "s3://files/roost" and printed["s3-endpoint"] == "http://127.0.0.1:9"
    assert printed["s3-path-style"] == "on" and printed["s3-region"] == "us-east-1"
    assert "only-for-the-node" not in shown.stdout


def test_the_usual_variables_are_taken_for_a_bucket(tmp_path):
    usual = {"AWS_ACCESS_KEY_ID": "id", "AWS_SECRET_ACCESS_KEY": "secret", "AWS_REGION": "eu-central-1"}
    shown = config("print", tmp_path, '{"files-store": "s3://files"}', usual)
    assert shown.returncode == 0 and json.loads(shown.stdout)["s3-region"] == "eu-central-1"


@pytest.mark.parametrize(("variables", "word"), sampled([
    ({"ROOST_FILES_STORE": "files"}, "disk or s3://BUCKET"), ({"ROOST_S3_ENDPOINT": "minio:9000"}, "--s3-endpoint"),
    ({"ROOST_S3_SECRET_ACCESS_KEY": ""}, "ROOST_S3_SECRET_ACCESS_KEY"), ({"ROOST_S3_PATH_STYLE": "so"}, "'so'"),
    ({"ROOST_FILES_MOVE_FROM": "s3://other"}, "--files-move-from"), ({"ROOST_S3_REGION": "e u"}, "--s3-region")]))
def test_a_bucket_that_can_not_be_meant_names_the_option(tmp_path, variables, word):
    refused = config("check", tmp_path, variables=BUCKET | variables)
    assert refused.returncode == 2 and word in refused.stderr, refused.stderr


def test_a_file_with_a_secret_must_be_private(tmp_path):
    content = json.dumps({"files-store": "s3://files", "s3-access-key-id": "id", "s3-secret-access-key": "secret"})
    (tmp_path / "roost.json").touch(0o644)
    refused = config("check", tmp_path, content)
    assert refused.returncode == 2 and "chmod 600" in refused.stderr, refused.stderr
    (tmp_path / "roost.json").chmod(0o600)
    assert config("check", tmp_path, content).returncode == 0
