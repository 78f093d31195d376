"""A lived-in workspace for development, tests and benchmarks. sample/README.md explains it."""

from sample.api import SampleError
from sample.filling import fill
from sample.plan import Plan
from sample.workspace import PASSWORD, Workspace

__all__ = ["PASSWORD", "Plan", "SampleError", "Workspace", "fill"]
