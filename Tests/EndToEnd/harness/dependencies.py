"""Installs what a trial declares. If all of it is there, nothing is downloaded."""

import fcntl
import importlib.util
import os
import subprocess
import sys

from .catalog import SUITE
from .files import ROOT

ENVIRONMENTS = ROOT / ".build/end-to-end"


def install(trial):
    """Returns the Python interpreter for the trial."""
    ENVIRONMENTS.mkdir(parents=True, exist_ok=True)
    with open(ENVIRONMENTS / "lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        install_debian(trial.debian + ([] if importlib.util.find_spec("ensurepip") else ["python3-venv"]))
        files = [SUITE / "requirements.txt", *([trial.folder / trial.requirements] if trial.requirements else [])]
        return install_python(ENVIRONMENTS / (trial.name if trial.isolated else "shared"), files)


def is_installed(package):
    if package == "chromium" and os.environ.get("CHROMIUM"):
        return True
    query = ["dpkg-query", "--show", "--showformat=${db:Status-Status} ", package]
    return "installed" in subprocess.run(query, capture_output=True, text=True, check=False).stdout.split()


def install_debian(packages):
    if missing := [package for package in packages if not is_installed(package)]:
        print("installing Debian packages:", *missing, flush=True)
        apt = ["sudo"] if os.geteuid() else []
        apt += ["env", "DEBIAN_FRONTEND=noninteractive", "apt-get", "-qq", "-o", "DPkg::Lock::Timeout=600"]
        subprocess.run([*apt, "update"], check=True)
        subprocess.run([*apt, "install", "--no-install-recommends", *missing], stdout=subprocess.DEVNULL, check=True)


def install_python(environment, files):
    python = environment / "bin/python"
    if not (python.exists() and (environment / "bin/pip").exists()):
        subprocess.run([sys.executable, "-m", "venv", "--clear", environment], check=True)
    pip = [python, "-m", "pip", "install", "--quiet", "--disable-pip-version-check", "--no-compile"]
    subprocess.run([*pip, *(f"--requirement={file}" for file in files)], check=True)
    return python
