"""The values that fill the slots of a script."""

from collections.abc import Callable
from random import Random

SERVICES = "planner tracking billing gateway geocoder notifier importer exports driver-api search".split()
CUSTOMERS = """Alder Freight, Bluefin Cargo, Cobalt Couriers, Dunmore Dairies, Eastgate Logistics, Fjord Fresh,
Granary Foods, Heron Haulage, Ironbark Timber, Juniper Pharma, Kestrel Express, Larkspur Flowers, Millrace Paper,
Nettle Brewing, Oxbow Furniture, Pelican Parcels, Quayside Fish, Redwing Tyres""".replace("\n", " ").split(", ")
CITIES = "Rotterdam Hamburg Gdańsk Lisbon Antwerp Gothenburg Marseille Valencia Trieste Bergen Tallinn Cork".split()
FEATURES = """live arrival times, the new depot view, recurring routes, delivery windows, offline maps, the returns
flow, carbon reports, shared vehicles, the customer portal, charging stops, bulk editing of stops, driver
breaks""".replace("\n", " ").split(", ")
MONTHS = "January February March April May June July August September October November December".split()
PAGES = "notes plans guides decisions reports".split()
TESTS = "eta_is_updated invoice_has_due_date route_survives_restart token_expires export_is_sorted".split()
LOG_LINES = (
    "INFO  request finished method=POST path=/v2/routes status=200 duration={}ms",
    "WARN  waiting for a connection pool=primary idle=0 waited={}ms",
    "ERROR request failed error=\"context deadline exceeded\" after={}ms",
    "WARN  retrying attempt=2 backoff={}ms",
    "INFO  health check status=degraded latency={}ms",
)
FRAMES = """routing.DepotLocks.acquire routing.DepotPlanner.reserveVehicles routing.DepotPlanner.plan
routing.TenantPlanner.planDepot storage.Transactions.run storage.Retry.withBackoff storage.Pool.withConnection
jobs.PlanJob.execute jobs.Tracing.inSpan jobs.TenantScope.call jobs.Worker.runOne jobs.Worker.loop""".split()
CHANGES = """Keep the filter across depots; Show the gate code in the stop's preview; Page the list of invoices;
Name the row in import errors; Stop retrying after a permanent refusal; Round weights only for display; Remove an unused
index; Translate the loading list into Polish; Sort vehicles by their plates; Allow two time windows for a stop; Log the
tenant with each slow query; Fix the week number around New Year; Shrink photos before the upload; Warn before a licence
expires; Close idle connections after a failover; Accept a comma as a decimal mark; Hide archived drivers in the search;
Count breaks in the length of a shift; Cache tolls for a day; Add an undo for deleted
stops""".replace("\n", " ").split("; ")
REJECTIONS = (
    "the postcode does not belong to this city",
    "the time window ends before it begins",
    "the weight is above that of every vehicle",
    "an earlier row has the same order number",
    "the street has no house number",
    "the delivery date is in the past",
)
STEPS = "checkout dependencies compile unit-tests migrations image scan upload canary smoke-tests rollout".split()


def _log(random: Random) -> str:
    start, request = random.randrange(6 * 3600, 20 * 3600), random.getrandbits(32)
    return "\n".join(
        f"{second // 3600:02}:{second // 60 % 60:02}:{second % 60:02} "
        f"{random.choice(LOG_LINES).format(random.randrange(200, 9000))} request={request:08x}"
        for second in range(start, start + random.randint(14, 42))
    )


def _trace(random: Random) -> str:
    lines = []
    for cause in (
        "example.harbor.jobs.JobFailedException: planning failed for tenant 4117",
        "Caused by: java.util.concurrent.CompletionException: depot 2 of 3 did not finish",
        "Caused by: example.harbor.storage.TransactionException: rolled back after 3 attempts",
        "Caused by: java.sql.SQLTransientException: deadlock detected while locking a row of \"depots\"",
    ):
        lines.append(cause)
        for frame in FRAMES + FRAMES[4:]:
            lines.append(f"\tat example.harbor.{frame}({frame.split('.')[1]}.java:{random.randrange(20, 400)})")
    return "\n".join(lines)


def _changes(random: Random) -> str:
    changes = random.sample(CHANGES, random.randint(8, 16))
    return "\n".join(
        f"- `{random.getrandbits(28):07x}` {each} (HAR-{random.randrange(1000, 10_000)})" for each in changes
    )


def _rejections(random: Random) -> str:
    return "\n".join(
        f"row {row}, order {random.randrange(10**6, 10**7)} to {random.choice(CITIES)}: {random.choice(REJECTIONS)}"
        for row in sorted(random.sample(range(2, 900), random.randint(10, 24)))
    )


def _steps(random: Random) -> str:
    return "\n".join(
        f"[{number:2}/{len(STEPS)}] {step:<13} ok  waited={random.randrange(90)}s ran={random.randrange(5, 200)}s "
        f"cache={random.choice(('hit', 'miss'))} runner=build-{random.randint(1, 8)}"
        for number, step in enumerate(STEPS, 1)
    )


# These keep their value throughout a conversation.
CONSTANT: dict[str, Callable[[Random], str]] = {
    "service": lambda random: random.choice(SERVICES),
    "customer": lambda random: random.choice(CUSTOMERS),
    "city": lambda random: random.choice(CITIES),
    "feature": lambda random: random.choice(FEATURES),
    "month": lambda random: random.choice(MONTHS),
    "day": lambda random: random.choice(("Monday", "Tuesday", "Wednesday", "Thursday", "Friday")),
    "time": lambda random: f"{random.randint(9, 16)}:{random.choice(('00', '30'))}",
    "version": lambda random: f"{random.randint(2, 4)}.{random.randrange(20)}.{random.randrange(6)}",
    "ticket": lambda random: f"HAR-{random.randrange(1000, 10_000)}",
    "test": lambda random: f"test_{random.choice(TESTS)}",
    "pr": lambda random: f"https://git.harbor.example/platform/pull/{random.randrange(1000, 10_000)}",
    "wiki": lambda random: f"https://wiki.harbor.example/{random.choice(PAGES)}/{random.randrange(100, 1000)}",
}
FRESH: dict[str, Callable[[Random], str]] = {
    "commit": lambda random: f"{random.getrandbits(28):07x}",
    "changes": _changes,
    "log": _log,
    "rejections": _rejections,
    "steps": _steps,
    "trace": _trace,
}


def value(slot: str, random: Random, chosen: dict[str, str]) -> str:
    """`chosen` holds the values that the conversation has used so far."""
    if slot in CONSTANT:
        if slot not in chosen:
            chosen[slot] = CONSTANT[slot](random)
        return chosen[slot]
    if slot in FRESH:
        return FRESH[slot](random)
    low, high = slot.split("-")
    return str(random.randint(int(low), int(high)))
