"""A load that uses the whole product, records every attempt, and is judged by a pure function of that record."""
