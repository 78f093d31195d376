"""Which shard an id belongs to, in a cluster of 16 shards."""

SHARDS = 16
WORD = 2 ** 64 - 1


def shard_of(identifier):
    """As `ShardMap` does it."""
    def mixed(word):
        word = (word ^ word >> 30) * 0xBF58476D1CE4E5B9 & WORD
        word = (word ^ word >> 27) * 0x94D049BB133111EB & WORD
        return word ^ word >> 31
    number = 0
    for digit in identifier.split("_")[1]:
        number = number << 5 | "0123456789abcdefghjkmnpqrstvwxyz".index(digit)
    return (mixed(mixed((number >> 64) + 0x9E3779B97F4A7C15 & WORD) ^ number & WORD) * SHARDS >> 64) + 1
