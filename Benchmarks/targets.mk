# The benchmarks, included by the Makefile. `make bench NAME=http` is `make bench-http`; OPTIONS go to its script.

.PHONY: bench $(shell grep -oE '^bench-[a-z]+' Benchmarks/targets.mk)

bench: ## run a benchmark: NAME=donations; NAME=list lists them
	@$(MAKE) --no-print-directory $(addprefix bench-,$(or $(SELECTED),core))

bench-list:
	@sed -nE 's/^bench-([a-z]+):.* # /\1	/p' Benchmarks/targets.mk | expand -t 14

bench-core: packages # benchmark the Raft core, the log, the engine and id generation
	$(SWIFT) run -c release --package-path Benchmarks raft-benchmark
	$(SWIFT) run -c release --package-path Benchmarks store-benchmark
	$(SWIFT) run -c release --package-path Benchmarks id-benchmark

bench-scans: packages # measure what the checks for damaged tables add to a scan
	mkdir -p .build
	clang++ -std=c++17 -O2 -I Sources/Adapters/Bindings/CRocksChecks/include -o .build/scan-benchmark \
		Benchmarks/Scans/scans.cpp Sources/Adapters/Bindings/CRocksChecks/*.cpp -lrocksdb
	.build/scan-benchmark "$$(mktemp -d)"

bench-night: programs # measure 1,000 guests who give by card within a minute, with live totals and mailed receipts
	@$(MAKE) --no-print-directory packages MORE_PACKAGES="nginx openssl wrk"
	Benchmarks/HTTP/night.py $(OPTIONS)

bench-onsale: programs # measure 1,000 guests who open one event within ten seconds and compete for 500 seats
	@$(MAKE) --no-print-directory packages MORE_PACKAGES="nginx openssl"
	Benchmarks/HTTP/night.py --seats 500 --seconds 10 $(OPTIONS)

bench-targets: bench-programs # measure all performance targets beside etcd and PostgreSQL; OLD=DIR adds another build
	@$(MAKE) --no-print-directory packages MORE_PACKAGES="nginx openssl postgresql-15"
	$(SWIFT_RELEASE) build --product bench-users
	Benchmarks/HTTP/targets.py $(if $(OLD),--old "$(OLD)") $(if $(SHORT),--short) $(OPTIONS)

bench-figures: bench-programs # measure the rates and latencies of docs/reference/benchmarks.md in one run
	@$(MAKE) --no-print-directory packages MORE_PACKAGES="nginx openssl postgresql-15"
	$(SWIFT_RELEASE) build --product bench-users
	Benchmarks/HTTP/night.py --rounds 3
	Benchmarks/HTTP/targets.py --short --rounds 3 --only rush mail gifts import tickets
	Benchmarks/HTTP/keyvalue.py --only gets single puts sustained
	Benchmarks/HTTP/namespaces.py --rounds 3 --seconds 3 --only hot watch locks
	Benchmarks/HTTP/etcd_gateway.py --rounds 3 --seconds 3 --only lists updates pause
	Benchmarks/HTTP/idle.py --partitions 5 --seconds 10
	Benchmarks/HTTP/night.py --rivals 8 --guests 333

bench-http: bench-programs # benchmark puts and gets over HTTP, compared with etcd's JSON gateway
	Benchmarks/HTTP/throughput.py $(OPTIONS)

bench-keys: programs # benchmark puts, gets and locks over HTTP and gRPC beside etcd; OLD=DIR adds another build
	Benchmarks/HTTP/keyvalue.py $(if $(OLD),--old "$(OLD)") $(OPTIONS)

bench-namespaces: programs # benchmark a hot key, a queue, watches, contended locks and leases, beside etcd through gRPC
	Benchmarks/HTTP/namespaces.py $(OPTIONS)

bench-gateway: programs # benchmark lists, conditional updates and failover through the etcd gateway, beside etcd
	Benchmarks/HTTP/etcd_gateway.py $(OPTIONS)

bench-donations: bench-programs # benchmark donations over HTTP, compared with PostgreSQL if it is installed
	Benchmarks/HTTP/donations.py $(OPTIONS)

bench-sustained: bench-programs # send donations for twenty minutes, and check that garbage collection keeps up
	Benchmarks/HTTP/sustained.py $(OPTIONS)

bench-reports: bench-programs # benchmark large reports, compared with PostgreSQL's COPY if it is installed
	Benchmarks/HTTP/reports.py $(OPTIONS)

bench-dispatch: bench-programs # benchmark positions and the choice of an associate, compared with Redis
	@$(MAKE) --no-print-directory packages MORE_PACKAGES=redis-server
	$(SWIFT_RELEASE) build --product bench-users
	Benchmarks/HTTP/dispatch.py $(OPTIONS)

bench-crowd: programs # measure the latency of 1,000 users through a failover, moves of a replica and backups
	$(SWIFT_RELEASE) build --product bench-users
	Benchmarks/HTTP/crowd.py $(OPTIONS)

bench-idle: programs # measure the processor time and memory of idle nodes with 5 and with 1,000 partitions
	Benchmarks/HTTP/idle.py $(OPTIONS)

bench-limits: bench-programs # measure the cost of the timestamp oracle, and of donations in a home that is split
	$(SWIFT_RELEASE) build --product bench-users
	Benchmarks/HTTP/limits.py $(OPTIONS)

bench-population: programs # benchmark profile reads and donations with up to ten million users
	$(SWIFT_RELEASE) build --product bench-users
	Benchmarks/HTTP/population.py $(OPTIONS)

bench-cold: bench-programs # benchmark 3 GB on slow disks beside PostgreSQL, then replace a node, back up and restore
	@$(MAKE) --no-print-directory packages MORE_PACKAGES=postgresql-15
	Benchmarks/HTTP/cold.py $(OPTIONS)

bench-verify: bench-programs # measure galactl verify at up to a million donations
	Benchmarks/HTTP/verification.py $(OPTIONS)

bench-pages: bench-programs # measure the processor time of public pages with 1,000 and 10,000 events
	Benchmarks/HTTP/pages.py $(OPTIONS)

bench-search: programs # measure the search of events with 100, 1,000 and 10,000 events
	Benchmarks/HTTP/search.py $(OPTIONS)

bench-lists: bench-programs # measure the support queue and the searches for cases and guests at 2,000 and 20,000
	Benchmarks/HTTP/lists.py $(OPTIONS)

bench-operations: bench-programs # time the default reports, exports and galactl's commands at 10,000 and 100,000 gifts
	Benchmarks/HTTP/operations.py $(OPTIONS)

bench-tickets: bench-programs # benchmark ticket sales over HTTP, compared with PostgreSQL if it is installed
	Benchmarks/HTTP/tickets.py $(OPTIONS)

bench-transactions: bench-programs # benchmark transactions over one, two and three partitions, and count their round trips
	Benchmarks/HTTP/transactions.py $(OPTIONS)

bench-failover: bench-programs # measure the write outage when the leader is killed or paused, compared with etcd
	Benchmarks/HTTP/failover.py $(OPTIONS)

bench-profile: bench-programs # profile a leader under load
	Benchmarks/HTTP/profile.py $(OPTIONS)

bench-timers: bench-programs # measure the cost of a million pending timers, and of ten thousand that are due at once
	$(SWIFT_RELEASE) build --product job-timers
	Benchmarks/HTTP/timers.py $(OPTIONS)

bench-programs: programs
	@$(MAKE) --no-print-directory packages MORE_PACKAGES=wrk

# Only checks that the Swift benchmarks compile, which needs no optimization.
bench-build: packages
	$(SWIFT) build --package-path Benchmarks
