"""Records what later versions must keep (test_promises.py checks it), with the program under test:

    .venv/bin/python Tests/System/record.py format-2     stores the sample stored/format-2.tar.xz and a backup archive
                                                             in stored/archives, then as without a name
    .venv/bin/python Tests/System/record.py              adds today's routes, fields, events and options to stored/promises.txt

Run it before a release, and with a name where a release stores what none did before.
"""
import sys

from roostkit import archive_samples, promises, samples

if __name__ == "__main__":
    if len(sys.argv) > 2 or any(word.startswith("-") for word in sys.argv[1:]):
        sys.exit(__doc__)
    if sys.argv[1:]:
        samples.make(sys.argv[1])
        archive_samples.make(sys.argv[1])
        print(f"{samples.FOLDER / sys.argv[1]}.tar.xz: {(samples.FOLDER / f'{sys.argv[1]}.tar.xz').stat().st_size:,} bytes")
    kept, today = promises.read(), {}
    for name in samples.names():
        with samples.opened(name) as (node, _, now):
            for subject, words in promises.given(node, now).items():
                today.setdefault(subject, set()).update(words)
    if broken := list(promises.broken(kept, today)):
        sys.exit("\n".join(["promises are broken; nothing is recorded:", *broken]))
    promises.write(today)
    print(f"{promises.FILE}: {len(today):,} lines, {len(today.keys() - kept.keys()):,} of them new")
