"""The peer of cold.py: one PostgreSQL server without standbys, on the same kind of disk."""

import argparse
import contextlib
import pathlib
import re
import shutil
from typing import Any

import cold_disk
import postgresql
from cold_cluster import CACHED_KEYS

# This module has no type annotations.
untyped_postgresql: Any = postgresql

# PostgreSQL would compress longer values, or move them out of their rows.
VALUE_BYTES = 1_900
QUERIES = {"gets": "select v from t", "puts": f"update t set v = repeat('y', {VALUE_BYTES})"}
# No checkpoint begins during a run, and the load bypasses the log.
SETTINGS = ["--max_wal_size=8GB", "--wal_level=minimal", "--max_wal_senders=0"]


class Server(postgresql.PostgreSQL):
    def begin(self: Any) -> None:
        if self.options:
            shutil.chown(self.directory, "postgres", "postgres")
        self.disk = cold_disk.ColdDisk(self.directory, "data1/base/5/*")
        self.run("initdb", "-D", "data1", "-U", "postgres", "-A", "trust", "--no-sync")
        self.start_node(1)
        self.wait(lambda: self.ask_sql("-c", "select 1") == "1")

    def command(self: Any, node: int, is_first: bool) -> list[str]:
        command = untyped_postgresql.PostgreSQL.command(self, node, is_first)
        return [*self.disk.prefix, *command, "-h", "127.0.0.1", "-k", str(self.directory), *SETTINGS]


def load(server: Any, keys: int) -> None:
    statements = f"""
        create table t (k int primary key, v text default repeat('x', {VALUE_BYTES}));
        copy t (k) from program 'seq 0 {keys - 1}' (freeze);
        analyze t
    """
    server.ask_sql("-c", statements)


def pgbench(server: Any, query: str, keys: int, stride: int, clients: int, seconds: int) -> float:
    (server.directory / "query.sql").write_text(f"\\set k random(0, {keys - 1}) * {stride}\n{query} where k = :k\n")
    address = ["-h", "127.0.0.1", "-p", server.port(1), "-U", "postgres"]
    output = server.run("pgbench", *address, "-n", "-M", "prepared", "-c", clients, "-T", seconds, "-f", "query.sql")
    return float(re.findall(r"tps = ([\d.]+)", output)[0])


def compare(server: Any, name: str, keys: int, options: argparse.Namespace) -> None:
    pgbench(server, QUERIES[name], CACHED_KEYS, keys // CACHED_KEYS, options.clients, seconds=1)
    rates = {}
    for state, count in (("cached", CACHED_KEYS), ("cold", keys)):
        # Dirty pages cannot be evicted.
        server.ask_sql("-c", "checkpoint")
        before = server.disk.delayed_reads()
        with server.disk.evicting() if state == "cold" else contextlib.nullcontext():
            rates[state] = pgbench(server, QUERIES[name], count, keys // count, options.clients, options.seconds)
        reads = (server.disk.delayed_reads() - before).total() / (rates[state] * options.seconds)
        print(f"PostgreSQL, {state} {name}: {rates[state]:,.0f} a second, {reads:.2f} delayed reads each")
    print(f"PostgreSQL's cold {name} keep {rates['cold'] / rates['cached']:.0%} of the cached rate")


def measure(directory: pathlib.Path, keys: int, options: argparse.Namespace) -> None:
    untyped_server: Any = Server
    server = untyped_server(causes=0)
    server.directory = directory
    server.first_port = options.first_port + 90
    server.start()
    try:
        print(f"\nPostgreSQL {server.version()}, {keys:,} rows: {server.settings()}")
        load(server, keys)
        for name in QUERIES:
            compare(server, name, keys, options)
    finally:
        server.stop()
