"""Uploads and downloads by HTTP and boto3, and the chunks on a node's disk."""

import io

import boto3
from botocore.config import Config
from PIL import Image

from roostkit import cleartext, folders
from roostkit.load import until


def announce(person, channel, name, size, **more):
    answer = person.post("/v1/files", {"name": name, "size": size, "channel_id": channel, **more})
    assert answer.status_code == 201, answer.text
    return answer.json()


def complete(person, file):
    answer = person.post(f"/v1/files/{file['id']}/complete")
    assert answer.status_code == 200, answer.text
    return answer.json()


def settled(person, file, state="clean"):
    """The file once it was looked through."""
    return until(lambda: (found := person.get(f"/v1/files/{file['id']}").json())["state"] == state and found, 30)


def upload(person, channel, name, data, **more):
    begun = announce(person, channel, name, len(data), **more)
    answer = cleartext.request("PUT", begun["upload"]["url"], content=data, timeout=60)
    assert answer.status_code == 200, answer.text
    complete(person, begun["file"])
    return settled(person, begun["file"])


def upload_icon(person):
    """The id of an image that can become the workspace's icon."""
    image = io.BytesIO()
    Image.new("RGB", (64, 64), "teal").save(image, "PNG")
    return upload(person, None, "icon.png", image.getvalue(), purpose="emoji")["id"]


def download(person, file, **more):
    answer = person.get(f"/v1/files/{file['id']}/download", params={"redirect": "false"})
    assert answer.status_code == 200, answer.text
    return cleartext.get(answer.json()["url"], timeout=60, **more)


def client(begun):
    """boto3 as its users set it up, for one file."""
    s3 = begun["upload"]["s3"]
    return boto3.client(
        "s3", endpoint_url=s3["endpoint"], region_name=s3["region"], aws_access_key_id=s3["access_key_id"],
        aws_secret_access_key=s3["secret_access_key"],
        config=Config(s3={"addressing_style": "path"}, retries={"total_max_attempts": 2}))


def place(begun):
    return {"Bucket": begun["upload"]["s3"]["bucket"], "Key": begun["upload"]["s3"]["key"]}


def chunks(node):
    """Name -> path of what the node keeps."""
    return {path.name: path for path in folders.matches(node.data / "files", "[0-9]*/??/*")}
