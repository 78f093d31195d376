"""The generator of the sample workspace, without a server."""

import hashlib
import itertools
import os
import re
import subprocess
import sys
import tracemalloc
from collections import Counter
from datetime import UTC, datetime

import pytest
from roostkit.lived_in import Plan
from roostkit.nodes import ROOT

from sample.history import history, new_conversations
from sample.people import person

END = datetime(2026, 11, 16, 10, tzinfo=UTC).timestamp()
DIGEST = """
import hashlib, sys
from sample import Plan
from sample.history import history
plan = Plan(messages=1000, seed=int(sys.argv[1]), end=1_800_000_000)
print(hashlib.sha256(repr([(each, list(history(plan, each))) for each in plan.all_channels]).encode()).hexdigest())
"""


def entries(plan):
    return [entry for channel in plan.all_channels for entry in history(plan, channel)]


def test_a_seed_gives_the_same_workspace_in_every_process_with_the_standard_library_alone():
    def digest(seed, hash_seed):
        environment = {**os.environ, "PYTHONHASHSEED": hash_seed}
        return subprocess.check_output([sys.executable, "-S", "-c", DIGEST, seed], cwd=ROOT, env=environment)

    assert digest("1", "1") == digest("1", "2") != digest("2", "1")


def test_the_end_changes_only_the_times():
    def digest(end):
        return hashlib.sha256(repr([each.message for each in entries(Plan(messages=1000, end=end))]).encode()).digest()

    assert digest(END) == digest(END + 300_000)


@pytest.mark.parametrize("sizes", [{}, {"seed": 2}, {"people": 1000, "channels": 400, "messages": 20_000}], ids=str)
def test_the_mix_is_that_of_real_chat(sizes):
    made = entries(Plan(**sizes))

    def mean(value):
        return sum(value(each.message) for each in made) / len(made)

    assert mean(lambda message: len(message.text.encode())) == pytest.approx(225, rel=0.05)
    assert sum(bool(each.root) for each in made) / len(made) == pytest.approx(0.6, abs=0.02)
    assert mean(lambda message: sum(map(len, message.reactions.values()))) == pytest.approx(0.8, abs=0.04)
    assert mean(lambda message: message.is_edited) == pytest.approx(0.08, abs=0.005)
    assert 0.005 < mean(lambda message: message.is_deleted) < 0.03


@pytest.mark.parametrize(
    ("people", "channels", "messages", "days"), [(12, 6, 100, 1), (40, 25, 5000, 45), (3000, 300, 777, 3650)]
)
def test_the_sizes_are_exact_and_each_channel_is_in_order(people, channels, messages, days):
    plan = Plan(people, channels, messages, days, end=END)
    assert len(plan.roster) == people
    assert len({each.name for each in plan.all_channels if not each.is_direct}) == channels
    count = 0
    for channel in plan.all_channels:
        made = list(history(plan, channel))
        positions = [(each.at, each.n) for each in made]
        assert positions == sorted(set(positions))
        assert all(END - days * 86_400 - 60 <= at / 1000 < END for at, _ in positions)
        assert all((each.root.at, each.root.n) < (each.at, each.n) for each in made if each.root)
        count += sum(1 + len(each.new_replies) for each in made) + sum(map(len, new_conversations(plan, channel)))
    assert count == messages


def test_people_write_in_working_hours_and_no_slot_is_left_open():
    made = entries(Plan(end=END))
    times = [datetime.fromtimestamp(each.at / 1000, UTC) for each in made]
    assert len({each.date() for each in times}) >= 40
    assert sum(each.weekday() < 5 and 8 <= each.hour < 18 for each in times) > 0.85 * len(times)
    assert [each.message.text for each in made if re.search(r"[{}]", each.message.text)] == []


def test_the_texts_of_a_default_channel_seldom_repeat():
    plan, endings = Plan(), []
    for channel in plan.all_channels:
        texts = [each.message.text for each in history(plan, channel) if not each.message.is_deleted]
        counts = Counter(texts)
        assert len(counts) >= 0.8 * len(texts), channel.name
        assert [text for text, count in counts.items() if len(text) > 40 and count > 3] == [], channel.name
        if channel.is_direct:
            endings.append(texts[-1])
    assert len(set(endings)) == len(endings)


def test_usernames_are_unique_in_a_large_company():
    assert len({person(number).username for number in range(100_000)}) == 100_000


@pytest.mark.parametrize("sizes", [{"people": 11}, {"channels": 5}, {"messages": 99}, {"days": 0}, {"busiest": 1}])
def test_a_wrong_size_is_named(sizes):
    with pytest.raises(ValueError, match=f"^{next(iter(sizes))} must be"):
        Plan(**sizes)


def test_memory_does_not_grow_along_ten_million_messages():
    """Nine million of them are in this channel. Keeping 50 bytes of each would show."""
    plan = Plan(messages=10_000_000, days=365, busiest=0.9)
    assert sum(each.messages for each in plan.all_channels) > 9_999_900
    stream = history(plan, plan.channel("engineering"))
    next(stream)
    tracemalloc.start()
    try:
        assert sum(1 for _ in itertools.islice(stream, 10_000)) == 10_000
        assert tracemalloc.get_traced_memory()[1] < 400_000
    finally:
        tracemalloc.stop()
