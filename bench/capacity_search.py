"""How capacity.py judges a rate, which rate it tries next, and what it concludes."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

P99_MILLISECONDS_MAX, FAILED_SHARE_MAX = 250, 0.01
# The search ends when the rates that passed and failed are this near.
PRECISION = 1.04
FOREIGN_CORES_MAX, FULL_QUOTA = 0.3, 0.85


@dataclass(frozen=True)
class Step:
    """Rates and times are in the nodes' time."""

    rate: float
    p50: float
    p99: float
    failed_share: float
    # The share of its quota that the busiest node used.
    quota: float
    # The share of one core that the busiest replication thread used.
    replication: float
    # Real cores that neither the nodes nor the load used.
    foreign_cores: float
    # Why the clients could not go on. Nothing was measured then, and the search ends.
    collapse: str = ""

    @property
    def has_passed(self) -> bool:
        return self.p99 <= P99_MILLISECONDS_MAX and self.failed_share <= FAILED_SHARE_MAX

    @property
    def is_starved(self) -> bool:
        return not self.has_passed and self.quota < FULL_QUOTA and self.replication < FULL_QUOTA


def bounds(steps: Sequence[Step]) -> tuple[float, float | None]:
    """The highest rate that passed, and the lowest that failed."""
    passed, failed = ([each.rate for each in steps if each.has_passed is wanted] for wanted in (True, False))
    return max(passed, default=0), min(failed, default=None)


def next_rate(steps: Sequence[Step]) -> float | None:
    """A full node batches more and carries a third more, so the quota that a step used predicts little."""
    good, bad = bounds(steps)
    if bad is None:
        return good * min(max(1 / steps[-1].quota, 1.3), 2.5)
    if not good:
        return 0.75 * bad
    return None if bad <= PRECISION * good else (good * bad) ** 0.5


def doubts(steps: Sequence[Step]) -> list[str]:
    """Why the result is uncertain. Others can make a rate fail, but never make one pass."""
    failed = [each for each in steps if not each.has_passed]
    crowded = [each for each in failed if each.foreign_cores > FOREIGN_CORES_MAX]
    busy = [f"{each.rate:.0f} a second failed while others used {each.foreign_cores:.2f} cores" for each in crowded]
    busy += [f"{each.rate:.0f} a second failed with quota to spare" for each in failed if each.is_starved]
    ended = [f"the search ended at {each.rate:.0f} a second: {each.collapse}" for each in failed if each.collapse]
    return [f"the machine was too busy to tell: {reason}" for reason in busy] + ended


def conclusions(found: Mapping[int, Sequence[Step]]) -> list[str]:
    """`found` has the steps for each number of nodes. A capacity lies between the rates that passed and failed."""
    lines = []
    for size, steps in found.items():
        good, bad = bounds(steps)
        failure = f"{bad:.0f} failed" if bad else "no rate failed"
        lines.append(f"{size} nodes carry {good:.0f} messages a second; {failure}")
        if next_rate(steps) and not steps[-1].collapse:
            lines.append(f"The time for {size} nodes ended before the search did; raise --minutes.")
    ranges = [bounds(steps) for steps in found.values()]
    (first_good, first_bad), (good, bad) = ranges[0], ranges[-1]
    has_collapsed = any(steps[-1].collapse for steps in found.values())
    # The rates that passed prove no ratio, because a larger cluster starts at twice the rate of the smaller one.
    if len(ranges) > 1 and not has_collapsed and first_good and first_bad and good and bad:
        lines.append(f"The ratio is between {good / first_bad:.2f} and {bad / first_good:.2f}.")
    return lines
