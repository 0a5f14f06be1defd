import sys

from harness import ROOT

# The mail sink is the benchmarks'.
sys.path.append(str(ROOT / "Benchmarks/HTTP"))
