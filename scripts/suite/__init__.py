"""Runs the steps of `scripts/test`, records their results, and resumes or divides a run."""
