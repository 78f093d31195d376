"""scripts/chaos: harms a real cluster by a seeded plan while real clients use it, and judges what they saw.

Each node has its own network namespace and file system. chaos/latest links to the newest run, with its verdict in
chaos.txt, a drawing in timeline.svg, and the nodes' logs.

A shard's writes should pause for at most 1 s after connection resets, 2 s after a crash, 3 s after SIGSTOP or a
partition, 4 s on a stalled disk and 5 s on a half-connected link. The report marks a longer pause, but the run passes.
A run fails if a process exits, or the cluster does not recover within 90 s.

Exit status: 0 the run counts and everything held; 1 something did not; 2 wrong use; 3 can not run here;
4 the run does not count (too little load, or too few operations succeeded); 130 interrupted."""
import argparse
import contextlib
import json
import os
import random
import shlex
import signal
import subprocess
import sys
import threading
import time
import traceback
from datetime import datetime, timezone
from pathlib import Path

from roostkit.shards import SHARDS

from . import sandbox
from .executor import Executor
from .faults import FAULTS
from .journal import Journal
from .loads import make_load
from .people import People
from .plan import Mix, make
from .series import run_series, seed_range
from .verdict import EXTRA_SECONDS, LEAST_CHANGES, LEAST_SHARE, WARM_UP, gap_lines, warm_up
from .world import World

ROOT = Path(__file__).resolve().parents[3]
PRODUCT_SECONDS_MOST = 900      # after that an inbox may drop the notifications that the judge looks for
PASSED, FAILED, CAN_NOT_RUN, DOES_NOT_COUNT, INTERRUPTED = 0, 1, 3, 4, 130


def parse(argv):
    parser = argparse.ArgumentParser(prog="scripts/chaos", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--list", action="store_true", help="the faults and the mixes, and what can not be done here")
    parser.add_argument("--nodes", type=int, default=None, metavar="N", help="default: 3; product load: 5")
    parser.add_argument("--mix", default=None, help="a definition of cluster/chaos (default: all)")
    parser.add_argument("--faults", default=None, metavar="F1,F4", help="these faults instead of a mix")
    parser.add_argument("--seconds", type=float, default=120, help="how long faults go on")
    parser.add_argument("--heal", type=float, default=15, help="seconds of load after the last fault")
    parser.add_argument("--every", default=None, metavar="LO-HI", help="seconds between two steps of the plan")
    parser.add_argument("--seed", type=int, default=None)
    parser.add_argument("--seeds", type=seed_range, default=None, metavar="FIRST-LAST", help="one run for each seed")
    parser.add_argument("--messages", type=int, default=None, help="end the faults early when so many are acknowledged")
    parser.add_argument("--rate", type=float, default=None, help="messages a second (default: 300; own load: 150)")
    parser.add_argument("--clients", type=int, default=24)
    parser.add_argument("--channels", type=int, default=48)
    parser.add_argument("--shards", type=int, default=None, help="shards of the cluster (default: the program's)")
    parser.add_argument("--build", choices=["debug", "release"], default="debug")
    parser.add_argument("--world", choices=["auto", "namespaces", "loopback"], default="auto",
                        help="auto insists on namespaces; loopback runs what needs none, and says what it leaves out")
    parser.add_argument("--load", choices=["roost-load", "own", "product"], default=None,
                        help="product: operations of every kind (default: that of the mix, or roost-load)")
    parser.add_argument("--link", choices=["plain", "tun"], default="plain",
                        help="tun: links made in user space, which delay, double and reorder too")
    parser.add_argument("--plan", action="store_true", help="print the plan of this seed and do nothing")
    parser.add_argument("--out", default=None, help="the folder for the run (default: a new one in chaos/)")
    parser.add_argument("--single", action="store_true", help="one fault at a time")
    parser.add_argument("--with", dest="fixed", action="append", default=[], metavar="NAME=VALUE",
                        help="fixes a parameter of every fault that has it, e.g. target=n2 or action=clone")
    parser.add_argument("--keep", action="store_true", help="keep the nodes' data, too")
    options = parser.parse_args(argv)
    options.seconds_most = WARM_UP + 2 * EXTRA_SECONDS + options.seconds + options.heal
    if options.seeds and (options.seed is not None or options.plan):
        parser.error("--seeds: not with --seed or --plan")
    if options.seed is None:
        options.seed = random.SystemRandom().randrange(1 << 32)
    if options.link == "tun" and options.world == "loopback":
        parser.error("--link tun: there are no links of our own on loopback")
    if options.nodes is not None and not 1 <= options.nodes <= 7:
        parser.error("--nodes: 1 to 7")
    try:
        if options.faults:
            options.kinds = [FAULTS[f.strip()] for f in options.faults.split(",")]
            options.title = options.faults.replace(",", "-").replace(" ", "")
            every, always = (10, 30), {}
        else:
            mix = Mix.named(options.mix or "all")
            options.kinds = [FAULTS[f] for f in mix.faults]
            options.title = mix.name
            every, always = mix.every, mix.fixed
            options.load = options.load or mix.load
        options.every = tuple(float(x) for x in options.every.split("-")) if options.every else every
        options.fixed = {**always, "": dict(fixed(text) for text in options.fixed)}
        if len(options.every) != 2 or not 0 < options.every[0] <= options.every[1]:
            raise ValueError("--every: two numbers, LO-HI")
    except KeyError as error:
        parser.error(f"there is no fault {error}; see --list")
    except FileNotFoundError as error:
        parser.error(f"there is no mix {error.filename}; see --list")
    except ValueError as error:
        parser.error(str(error))
    options.load = options.load or "roost-load"
    options.nodes = options.nodes or (5 if options.load == "product" else 3)
    if options.load == "product":
        if options.shards not in (None, SHARDS) or options.seconds > PRODUCT_SECONDS_MOST:
            parser.error(f"the product load needs {SHARDS} shards, and at most {PRODUCT_SECONDS_MOST} seconds")
        options.shards = SHARDS
    return options


def fixed(text):
    """One `--with`: a name, and a value that is JSON where it can be read as such."""
    name, equals, value = text.partition("=")
    if not equals:
        raise ValueError(f"--with: '{text}' is not NAME=VALUE")
    try:
        return name, json.loads(value)
    except json.JSONDecodeError:
        return name, value


def list_everything():
    missing = sandbox.missing()
    print("faults:")
    for kind in FAULTS.values():
        print(f"  {kind.id:<4} {kind.name:<28} {kind.about}"
              + (f"\n       needs {', '.join(kind.needs)}" if kind.needs else ""))
    print("mixes (cluster/chaos):")
    for mix in Mix.all():
        print(f"  {mix.name:<12} {mix.about}\n               {' '.join(mix.faults)}")
    print(f"here: {'namespaces can be made' if missing is None else 'no namespaces: ' + missing}")
    return PASSED


def main(argv=None):
    argv = sys.argv[1:] if argv is None else argv
    options = parse(argv)
    if options.list:
        return list_everything()
    if options.plan:
        names = [f"n{i + 1}" for i in range(options.nodes)]
        print(f"seed {options.seed}")
        for planned in make(options.seed, options.kinds, names, options.seconds, options.every, options.fixed,
                            options.single):
            print(planned.line())
        return PASSED
    if options.seeds:
        return run_series(argv, options.seeds, folder_of(options))
    if sandbox.is_inside():
        sandbox.settle_in()
        return Run(options, Path(os.environ["ROOST_CHAOSKIT_WORK"])).play()
    missing = sandbox.missing() if options.world != "loopback" else None
    if missing:
        print(f"can not run here: {missing}")
        print("what needs no privileges runs with --world loopback")
        return CAN_NOT_RUN
    work = sandbox.make_work_folder()
    os.environ["ROOST_CHAOSKIT_WORK"] = str(work)
    if options.world == "loopback":
        try:
            return Run(options, work).play()
        finally:
            sandbox.remove(work, options.keep or (work / sandbox.EVIDENCE).exists())
    # The seed must be the same in there.
    argv = argv if "--seed" in argv else [*argv, "--seed", str(options.seed)]
    return sandbox.run_inside([sys.executable, "-m", "chaoskit", *argv], work, keep=options.keep)


def folder_of(options):
    stamp = datetime.now(timezone.utc).strftime("%Y%m%dT%H%M%SZ")
    return Path(options.out or ROOT / "chaos" / f"{stamp}-{options.title}").resolve()


class Interrupted(Exception):
    pass


class Run:
    def __init__(self, options, work):
        self.options, self.work = options, work
        self.out = folder_of(options)
        self.began = time.monotonic()
        self.executor = None
        self.load = self.people = None
        self._say_lock = threading.Lock()
        self.interrupted = False

    def say(self, *words):
        line = " ".join(str(w) for w in words)
        with self._say_lock:
            print(f"{time.monotonic() - self.began:7.1f}  {line}", flush=True)
            with open(self.out / "runner.log", "a") as log:
                log.write(f"{time.monotonic() - self.began:.3f} {line}\n")

    def play(self):
        self.out.mkdir(parents=True)
        (self.out / "nodes").mkdir()
        self._point_latest()
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
            signal.signal(number, self._interrupt)
        self.journal = Journal(self.out / "faults.jsonl")
        world = None
        try:
            kinds = self.options.kinds
            world = World(self.work, self.out, self.journal, self.say, self.options.nodes, self.options.shards,
                          clocks=any("faketime" in k.needs for k in kinds), link=self.options.link)
            usable, unavailable = self._sort_out(world, kinds)
            if not usable:
                print("can not run here: " + "; ".join(f"{k}: {r}" for k, r in unavailable.items()))
                return CAN_NOT_RUN
            return self._play(world, usable, unavailable)
        except sandbox.CanNotRun as reason:
            print(f"can not run here: {reason}")
            return CAN_NOT_RUN
        except Interrupted:
            self.say("interrupted; everything is taken down")
            return INTERRUPTED
        except Exception as error:
            self.say(f"the run itself broke down: {error!r}")
            traceback.print_exc()
            return FAILED
        finally:
            if self.load is not None:
                self.load.stop()
            if world is not None:
                world.close()
            self.journal.close()

    def _point_latest(self):
        latest = self.out.parent / "latest"
        with contextlib.suppress(FileNotFoundError):
            latest.unlink()
        latest.symlink_to(self.out.name)

    def _interrupt(self, number, _frame):
        self.interrupted = True
        raise Interrupted(signal.Signals(number).name)

    def _sort_out(self, world, kinds):
        usable, unavailable = [], {}
        for kind in kinds:
            reasons = [r for r in (world.lacks(need) for need in kind.needs) if r]
            if kind.least_nodes > len(world.nodes):
                reasons.append(f"needs {kind.least_nodes} nodes")
            if reasons:
                unavailable[f"{kind.id} {kind.name}"] = "; ".join(reasons)
            else:
                usable.append(kind)
        for name, reason in unavailable.items():
            self.say(f"left out: {name}: {reason}")
        return usable, unavailable

    def _play(self, world, usable, unavailable):
        o = self.options
        names = [n.name for n in world.nodes]
        plan = make(o.seed, usable, names, o.seconds, o.every, o.fixed, o.single)
        self.say(f"seed {o.seed}; {len(plan)} faults of {len(usable)} kinds in {o.seconds:.0f} s; "
                 f"{'namespaces' if sandbox.is_inside() else 'loopback, no namespaces'}, "
                 f"disks: {world.nodes[0].disk.kind}; folder {self.out}")
        self._write_run(world, plan, unavailable, None)
        load = make_load(o, world, self.out)
        world.start()
        ailment = world.wait_whole(120)
        if ailment:
            world.find(f"the cluster never became whole before the first fault: {ailment}")
            return self._conclude(world, plan, unavailable, None, 0.0)
        self.say(f"{len(names)} nodes, every shard replicated and led")

        # The people's set-up repeats no request, and the load can saturate a slow machine.
        people = self.people = People(world, o.seed).start()
        people.ready.wait(90)
        self.load = load.start()
        # The load makes its accounts first, which takes seconds on a slow machine.
        end = time.monotonic() + 60
        while not load.acked() and time.monotonic() < end:
            time.sleep(0.1)
        warm = warm_up(load.acked, least_rate=load.least_rate)
        self.say(f"load: {warm:.0f} acked a second before the first fault")

        # One at a time nothing is lost by waiting; many at once would pile up.
        # Some faults of the product load need every node, and would hardly ever begin without a wait.
        patience = 30.0 if o.single else 12.0 if o.load == "product" else 0.0
        self.executor = Executor(world, self.journal, self.say, patience=patience)
        runner = threading.Thread(target=self.executor.run, args=(plan,), daemon=True)
        runner.start()
        while runner.is_alive():
            runner.join(0.5)
            if o.messages and load.acked() >= o.messages:
                self.executor.stop()
        self.say("healed: every fault is taken back")
        healed = time.monotonic()
        ailment = world.wait_whole(90, quiet=True)
        if ailment:
            world.find(f"90 s after the last fault: {ailment}")
        else:
            self.say(f"whole again {time.monotonic() - healed:.1f} s after the last fault")
        time.sleep(max(0.0, o.heal - (time.monotonic() - healed)))
        end = time.monotonic() + EXTRA_SECONDS
        while people.changes < LEAST_CHANGES and not people.found and time.monotonic() < end:
            time.sleep(0.1)
        people.stop()
        load.finish(120)
        return self._conclude(world, plan, unavailable, load, warm)

    def _conclude(self, world, plan, unavailable, load, warm):
        lines, bad, counted = [], list(world.findings), True
        if load is not None:
            counts = load.counts()
            broken = load.verdict() + self.people.verdict(120)
            bad += broken
            if broken:
                (self.work / sandbox.EVIDENCE).touch()
                lines.append(f"the nodes' data stay in {self.work}")
            lines.append("  ".join(f"{k} {v}" for k, v in counts.items()))
            lines.append("people: " + "  ".join(f"{k} {v}" for k, v in self.people.counts().items()))
            share = load.share()
            if warm < load.least_rate:
                counted = False
                lines.append(f"does not count: {warm:.0f} acked a second before the first fault, "
                             f"{load.least_rate} are needed")
            if share < LEAST_SHARE:
                counted = False
                lines.append(f"does not count: {share:.0%} of the operations succeeded, {LEAST_SHARE:.0%} are needed")
            goals = {f"{k.id} {k.name}": k.goal for k in FAULTS.values()}
            lines += gap_lines(load.gaps(self.journal.records), goals)
        lines.append(f"faults done {self.executor.done if self.executor else 0}, "
                     f"skipped {len(self.executor.skipped) if self.executor else 0}, "
                     f"left out as impossible here {len(unavailable)}")
        lines += [f"VIOLATION: {text}" for text in dict.fromkeys(bad)][:40]
        status = FAILED if bad else PASSED if counted else DOES_NOT_COUNT
        word = {PASSED: "passed", FAILED: "FAILED", DOES_NOT_COUNT: "does not count"}[status]
        again = [*sys.argv[1:]] + ([] if "--seed" in sys.argv else ["--seed", str(self.options.seed)])
        again = shlex.join(["scripts/chaos", *again])
        lines.append(f"{word}   {self.out}" + ("" if status == PASSED else f"\nthe same plan: {again}"))
        self._write_run(world, plan, unavailable, {
            "status": word, "violations": bad, "warm_rate": warm,
            "people": self.people.counts() if self.people else None})
        with open(self.out / "chaos.txt", "w") as file:
            file.write("\n".join(lines) + "\n")
        for line in lines:
            print(line, flush=True)
        if load is not None:
            load.picture()
        return status

    def _write_run(self, world, plan, unavailable, result):
        o = self.options
        run = {
            "name": self.out.name, "seed": o.seed, "title": o.title, "nodes": [n.name for n in world.nodes],
            "world": "namespaces" if sandbox.is_inside() else "loopback", "disk": world.nodes[0].disk.kind,
            "load": o.load, "binary": os.environ.get("ROOST_BIN"), "revision": revision(),
            "plan": [vars(p) for p in plan], "left_out": unavailable,
            "skipped": self.executor.skipped if self.executor else [], "exits": world.exits, "result": result}
        with open(self.out / "chaos.json", "w") as file:
            json.dump(run, file, indent=1)


def revision():
    done = subprocess.run(["git", "-C", str(ROOT), "rev-parse", "--short", "HEAD"], capture_output=True, text=True)
    return done.stdout.strip() or None
