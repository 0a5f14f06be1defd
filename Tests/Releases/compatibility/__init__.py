"""Records the data and the interfaces of a release, and compares later programs with that record."""
import pathlib
import sys

# For the package `harness`.
sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "EndToEnd"))
