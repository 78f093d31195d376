"""The parts of scripts/api-reference."""
