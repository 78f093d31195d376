"""Erasing people and deleting channels, with the password that a long test needs."""

from roostkit.load import until
from roostkit.rest import PASSWORD
from roostkit.rights import ok


def begin(admin, user, messages):
    return admin.post(f"/v1/admin/users/{user}/erase", {"messages": messages, "password": PASSWORD})


def finished(admin, user, seconds=120):
    """The progress, once it is done."""

    def done():
        progress = admin.get(f"/v1/admin/users/{user}/erase").json()
        return progress.get("state") == "done" and progress

    return until(done, seconds, "the erasure")


def erase(admin, user, messages="delete"):
    ok(begin(admin, user, messages))
    return finished(admin, user)


def delete_channel(admin, channel, password=PASSWORD):
    return admin.http.request("DELETE", f"/v1/admin/channels/{channel}", json={"password": password})
