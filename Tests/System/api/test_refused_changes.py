"""A request of several steps that is refused has changed nothing."""
from roostkit.rest import Person, check_problem, register, unique


def test_a_refused_change_of_an_archived_channel_does_not_rename_it(ada: Person) -> None:
    channel, name = ada.channel(), unique("other")
    path = f"/v1/channels/{channel['id']}"
    assert ada.post(f"{path}/archive").status_code == 204
    check_problem(ada.patch(path, {"name": name, "topic": "Later"}), 409, "channel_archived")
    assert ada.get(path).json()["name"] == channel["name"]
    assert ada.channel(name)["name"] == name


def test_a_poster_who_is_no_member_prevents_the_rename(ada: Person) -> None:
    channel, stranger = ada.channel(), register(ada.node)
    path = f"/v1/channels/{channel['id']}"
    check_problem(ada.patch(path, {"name": unique("other"), "poster_ids": [stranger.id]}), 422, "invalid")
    assert ada.get(path).json()["name"] == channel["name"]
