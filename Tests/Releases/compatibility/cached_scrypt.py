"""Builds cached_scrypt.c. Its cache begins with the derivations in scrypt.json, and lasts as long as this process."""
import json
import pathlib
import subprocess
import tempfile
import threading

PRECOMPUTED = pathlib.Path(__file__).parents[1] / "scrypt.json"

_directory = tempfile.TemporaryDirectory(prefix="gala-scrypt-")
_cache = pathlib.Path(_directory.name) / "cache"
_lock = threading.Lock()


def library():
    source, output = pathlib.Path(__file__).with_suffix(".c"), _cache.with_name("cached_scrypt.so")
    with _lock:
        if not output.exists():
            definition = f'-DCACHE_DIRECTORY="{_cache}"'
            subprocess.run(["clang", "-shared", "-fPIC", definition, source, "-lcrypto", "-o", output], check=True)
            _cache.mkdir()
            for inputs, key in json.loads(PRECOMPUTED.read_text()).items():
                (_cache / inputs).write_bytes(bytes.fromhex(key))
    return output


def save():
    keys = {file.name: file.read_bytes().hex() for file in sorted(_cache.iterdir())}
    PRECOMPUTED.write_text(json.dumps(keys, indent=2) + "\n")
