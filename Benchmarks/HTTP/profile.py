#!/usr/bin/env python3
"""Profiles the nodes: samples their processes with perf under load from wrk, and groups the samples by layer.

For puts and gets, wrk sends requests to the leader of the keys' partition, and only that node is sampled. Donations go
to one event through all three nodes, and all three are sampled.

Needs perf (apt-get install linux-perf) and permission to use it. Symbols are those of the shipped binary.
"""
import argparse
import collections
import os
import re
import shutil
import subprocess
import threading
import time

import clients
import donations
import peers
import throughput

DONORS = 50

# The first that matches a sample's object or symbol counts.
KERNEL = r"^\[kernel|^\[k\]"
LAYERS = [
    ("kernel: sockets", KERNEL, r"tcp|sock|skb|inet|net_|ip_|__dev|loopback|sendmsg|recv|csum|nf_|epoll|eth_|nft"),
    ("kernel: files and disk", KERNEL, r"ext4|blk|bio|nvme|virtio|jbd2|fsync|page_cache|filemap|xfs|folio|writeback|vfs_|submit|iowrite"),
    ("kernel: threads and time", KERNEL, r"sched|futex|switch|hrtimer|wake|idle|rcu|clock|timer|ttwu|enqueue|dequeue|pick_next|update_"),
    ("kernel: memory", KERNEL, r"page|mm_|vma|clear_|fault|memcg|alloc|slab|kmem|copy_"),
    ("kernel: the rest", KERNEL, r""),
    ("RocksDB", r"", r"rocksdb"),
    ("TLS", r"", r"aes_|gcm|GHASH|SSL_|ssl_|bssl|CRYPTO_|EVP_|sha256|sha512|chacha|CNIOBoringSSL|NIOSSL|x25519|ecp_"),
    ("allocator", r"libc\.so", r"alloc|free|_int_|chunk|tcache|arena"),
    ("copying and comparing memory", r"", r"memcpy|memmove|memset|memcmp|strlen"),
    ("Swift runtime: counting references", r"libswiftCore|gala$", r"^_?swift_(\w*[Rr]etain|\w*[Rr]elease|unowned|weak|isUnique)|swift::RefCount"),
    ("Swift runtime: tasks", r"libswift_Concurrency|libdispatch|gala$",
     r"^_?(swift_(task|job|continuation)|dispatch_)|swift::(AsyncTask|StackAllocator|runJob|TaskStatus|\w*StatusRecord)"),
    ("Swift runtime: types, casts, allocation", r"libswiftCore|gala$",
     r"^_*swift_|swift::|getCache|dynamicCast|tryCast|^(destroy|initializeWith\w+|assignWith\w+|outlined \w+)"),
    ("thread-local variables", r"", r"__tls_get_addr|tlsv"),
    ("checksums and compression", r"", r"crc32c|CStoreChecksum|LZ4|gala_crc"),
    ("Raft", r"", r"\bRaft\."),
    ("store: log", r"", r"KVStore\.(WriteAheadLog|Batch|Log|Sector|PendingBatches|Catalog|Segment|EntriesRecord|StoredRecord)"),
    ("store: wire format", r"", r"KVStore\.(Frame|MessageBatch|Hello|FieldReader|MessageKind)|appendNumber|appendFixed|in KVStore.*code\("),
    ("store: state machine, loop", r"", r"\bKVStore\b"),
    ("node: threads, transport", r"", r"\bGalaNode\b"),
    ("HTTP: Gala's own", r"", r"\bAPI\."),
    ("domain", r"", r"\bDomain\."),
    ("HTTP: server and parser", r"", r"Hummingbird|NIOHTTP|llhttp|HTTPTypes|HTTPField|HTTPHeaders|HTTPRequest|HTTPResponse"),
    ("NIO", r"", r"NIO|ByteBuffer|Channel|EventLoop"),
    ("logging", r"", r"\bLogging\b"),
    ("text", r"", r"String|Unicode|Substring|Character|Foundation|UTF8"),
    ("collections", r"", r"Array|Dictionary|Set<|Hasher|Deque|Heap|Sequence|Collection|Hash|SipHash|Swift\."),
    ("the C library", r"libc\.so|libpthread|ld-linux|vdso|libstdc|libgcc", r""),
]


def layer(place, symbol):
    for name, places, symbols in LAYERS:
        if re.search(places, place) and re.search(symbols, symbol):
            return name
    return "other"


def record(processes, seconds, file):
    command = ["perf", "record", "-F", "997", "-e", "cpu-clock", "-p", ",".join(map(str, processes)), "-o", str(file), "--", "sleep", str(seconds)]
    done = subprocess.run(command, capture_output=True, text=True)
    if not file.exists():
        raise peers.Trouble(f"perf failed: {done.stderr}")


def samples(file):
    """How many samples there are of each object and symbol."""
    command = ["perf", "script", "-i", str(file), "-F", "ip,sym,dso"]
    text = subprocess.run(command, capture_output=True, text=True, errors="replace").stdout
    counts = collections.Counter()
    for line in text.splitlines():
        found = re.match(r"\s*[0-9a-f]+\s+(.*)\s+\((.*)\)\s*$", line)
        if found:
            symbol, place = found.group(1).strip(), found.group(2)
            counts[(re.sub(r".*/", "", place), re.sub(r"\+0x[0-9a-f]+$", "", symbol))] += 1
    return counts


class Names:
    """Symbols in words: whole, with their modules, to tell layers by; and short, to be shown."""

    def __init__(self, symbols):
        self.whole = self.demangled(symbols, [])
        self.short = self.demangled(symbols, ["--simplified"])

    @staticmethod
    def demangled(symbols, options):
        demangler = shutil.which("swift-demangle")
        if not demangler:
            return {symbol: symbol for symbol in symbols}
        text = subprocess.run([demangler, *options], input="\n".join(symbols), capture_output=True, text=True).stdout
        return dict(zip(symbols, text.split("\n")))


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--binaries", default=str(peers.ROOT / ".build/release"), help="directory with gala and galactl")
    parser.add_argument("--seconds", type=int, default=10, help="sampling duration")
    parser.add_argument("--connections", type=int, default=64)
    parser.add_argument("--verbs", default="put,get", help="any of put, get and donation")
    parser.add_argument("--others", action="store_true", help="list the symbols that belong to no layer")
    parser.add_argument("--top", type=int, default=15, help="symbols to show")
    options = parser.parse_args()
    for program in ("perf", "wrk"):
        if not shutil.which(program):
            raise peers.Trouble(f"{program} is not installed: apt-get install {'linux-perf' if program == 'perf' else program}")
    verbs = options.verbs.split(",")
    gala = donations.GivingGala(options.binaries, DONORS, 1) if "donation" in verbs else peers.Gala(options.binaries)
    print(peers.describe_machine())
    gala.start()
    try:
        leader = gala.server(b"k0000000")
        if verbs != ["donation"]:
            clients.fill(gala, [gala.port(leader)], throughput.KEYS, b"v" * 256)
        for verb in verbs:
            show(gala, leader, verb, options)
    finally:
        gala.stop()


def ask(gala, verb, options):
    if verb == "donation":
        return gala.give(1, options.connections, options.seconds + 4)
    return throughput.wrk(gala, verb, options.connections, options.seconds + 4, False)


def show(gala, leader, verb, options):
    figures = []
    load = threading.Thread(target=lambda: figures.append(ask(gala, verb, options)))
    load.start()
    time.sleep(2)
    nodes = peers.NODES if verb == "donation" else [leader]
    file = gala.directory / f"perf-{verb}"
    record([gala.processes[node].pid for node in nodes], options.seconds, file)
    load.join()
    counts = samples(file)
    total = sum(counts.values())
    if not total:
        raise peers.Trouble("perf recorded no samples")
    names = Names(sorted({symbol for _, symbol in counts}))
    layers = collections.Counter()
    for (place, symbol), count in counts.items():
        layers[layer(place, names.whole[symbol])] += count
    work = "donations to one event" if verb == "donation" else f"{verb} 256 B"
    where = "all nodes" if verb == "donation" else f"node {leader}"
    print(f"\n{work}, {options.connections} connections: {figures[0].rate:,.0f} per second; {where} used "
          f"{total / 997 / options.seconds:.2f} of {os.cpu_count()} cores ({total:,} samples)\n")
    print("| layer | share |\n| --- | ---: |")
    for name, count in layers.most_common():
        print(f"| {name} | {100 * count / total:.1f} % |")
    print("\n| symbol | in | layer | share |\n| --- | --- | --- | ---: |")
    for (place, symbol), count in counts.most_common(options.top):
        text = names.short[symbol]
        text = text if len(text) < 90 else text[:87] + "…"
        print(f"| `{text.replace('|', '∣')}` | {place} | {layer(place, names.whole[symbol])} | {100 * count / total:.1f} % |")
    if options.others:
        for (place, symbol), count in counts.most_common():
            if layer(place, names.whole[symbol]) == "other" and count * 1000 > total:
                print(f"other: {100 * count / total:.1f} % {place} {names.whole[symbol][:150]}")


if __name__ == "__main__":
    peers.run(main)
