"""Builds cached_scrypt.c. The library and its cache last as long as this process."""
import pathlib
import subprocess
import tempfile
import threading

_directory = tempfile.TemporaryDirectory(prefix="gala-scrypt-")
_lock = threading.Lock()


def library():
    source, output = pathlib.Path(__file__).with_suffix(".c"), pathlib.Path(_directory.name) / "cached_scrypt.so"
    with _lock:
        if not output.exists():
            cache = f'-DCACHE_DIRECTORY="{_directory.name}"'
            subprocess.run(["clang", "-shared", "-fPIC", cache, source, "-lcrypto", "-o", output], check=True)
    return output
