// Formats of `Intl` and patterns with Unicode properties take milliseconds each to make. The first view needs few of them.

/** A function that gives what `make` returns, and calls it the first time only. */
export function lazy(make) {
  let made
  return () => (made ??= make())
}
