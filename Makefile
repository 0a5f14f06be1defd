# Build, run, test and measure Gala. `make help` lists the targets.

SHELL := /bin/bash
SWIFT ?= swift
SEEDS ?= 1..100000
SIM_SEEDS ?= 1..2000
TIME ?= 60
# Build the tested versions of all Swift packages. The examples get ranges, as any dependent package does.
# The name must not begin with GALA_, because the server refuses such a variable unless it is a setting.
export PIN_GALA_PACKAGES = 1
# The one optimized build: `run`, `test` and `package` share it.
SWIFT_RELEASE = SWIFT='$(SWIFT)' Toolchain/release.sh
TRIAL = Tests/EndToEnd/run.py
# For `make check`: after a small change, most of the time goes to linking the test executable.
CHECK_FLAGS = -debug-info-format none -Xswiftc -use-ld=lld
PACKAGES = librocksdb-dev liblz4-dev libssl-dev libcurl4-openssl-dev libqrencode-dev libpango1.0-dev \
	libgmime-3.0-dev libxml2-dev libarchive-dev libcmark-dev libvips-tools zlib1g-dev $(FONTS)
# Fonts for receipts and tickets: most scripts, Chinese, Japanese, Korean and emoji.
FONTS = fonts-linuxlibertine fonts-noto-core fonts-noto-cjk fonts-noto-color-emoji
# Tests read PDF files, time zones and QR codes with these.
TEST_PACKAGES = hledger poppler-utils tzdata zbar-tools
# Optional for the chaos runs, which skip the faults that need them and say so.
CHAOS_PACKAGES = iproute2 nftables faketime

.DEFAULT_GOAL := help
.PHONY: help packages python lint reference programs check mutations-apply run stop clean-data local-cluster \
	demo demo-failover package test test-programs tools typecheck-tools kills \
	server-tests router-tests computing-tests smoke etcd-answers allocations disk-space releases \
	released-data deployment nightly trial conformance pages-pictures pages-programs \
	harness explore sim mutants crash chaos chaos-all chaos-programs chaos-packages fuzz example example-client papers

# Lists the targets that are described with `##`.
help:
	@sed -nE 's/^([a-z-]+):.*## /make \1	/p' $(MAKEFILE_LIST) | expand -t 20
	@echo; echo "docs/internals/testing.md has the other targets."

packages: # install the missing Debian packages that the build needs
	@missing=$$(for p in $(PACKAGES) $(MORE_PACKAGES); do dpkg -s $$p >/dev/null 2>&1 || echo $$p; done); \
	if [ -n "$$missing" ]; then \
		echo "installing Debian packages:" $$missing; \
		sudo=$$([ "$$(id -u)" = 0 ] || echo sudo); \
		$$sudo apt-get update -qq && $$sudo env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq $$missing >/dev/null; \
	fi

python:
	@python3 -c 'import ensurepip' 2>/dev/null || $(MAKE) --no-print-directory packages MORE_PACKAGES="python3 python3-venv"

lint: python ## check formats, types, translations, templates and the manual
	$(SWIFT) format lint --strict --parallel --recursive Package.swift Plugins Sources Tests Examples/Library/Package.swift \
		Examples/Library/Sources Examples/Client/Package.swift Examples/Client/Sources \
		Benchmarks/Package.swift Benchmarks/Sources Fuzz/Package.swift Fuzz/Sources
	sh Tests/Lint/core-purity.sh
	sh Tests/Lint/numbers-once.sh
	sh Tests/Lint/judged-seeds.sh
	sh Tests/Lint/test-style.sh
	sh Tests/Lint/python.sh
	SWIFT='$(SWIFT)' python3 Tests/Lint/layers.py
	python3 Tests/Lint/statements.py
	python3 Tests/Lint/checks.py
	SWIFT='$(SWIFT)' python3 Tests/Lint/versions.py
	python3 Tests/Lint/safeguards.py
	python3 Tests/Lint/levels.py
	python3 Tests/Lint/translations.py
	python3 Tests/Lint/glossary.py
	@command -v tidy >/dev/null || $(MAKE) --no-print-directory packages MORE_PACKAGES=tidy
	python3 Tests/Lint/markup.py
	python3 Tests/Docs/test_docs.py
	python3 Tests/Docs/links.py
	SWIFT='$(SWIFT)' python3 Tests/Docs/reference.py

reference: python ## regenerate the reference pages in docs/reference and Sources
	SWIFT='$(SWIFT)' python3 Tests/Docs/reference.py --write
	@WRITE_REFERENCE=1 $(MAKE) --no-print-directory check FILTER=Tests.ReferenceTests

programs: packages ## build gala and galactl into .build/release
	@[ -x .build/release/gala ] || echo "The first build is long (see README.md). Later builds compile only what changed."
	$(SWIFT_RELEASE) build --target Programs

check: MORE_PACKAGES = $(TEST_PACKAGES)
check: packages ## build incrementally and run some tests: FILTER=TicketSale
	@[ -n "$(FILTER)" ] || { echo "FILTER must be a regular expression for the tests to run: make check FILTER=TicketSale" >&2; exit 2; }
	@# SwiftPM plans the whole build again if the environment changes, so it must not see these variables.
	@env -u FILTER -u WRITE_REFERENCE -u GALA_REWRITE_SCRIPTS -u MAKELEVEL -u MFLAGS -u MAKEFLAGS \
		-u MAKEOVERRIDES $(SWIFT) build $(CHECK_FLAGS) --product galaPackageTests
	@.build/debug/galaPackageTests.xctest --testing-library swift-testing --filter '$(value FILTER)' || { status=$$?; \
		[ $$status != 69 ] || echo 'No test matches FILTER=$(FILTER)' >&2; exit $$status; }

mutations-apply: # check that each mutation patch still applies
	Tests/Mutations/run.py --check

run: programs ## start three local nodes; BACKGROUND=1 returns when ready, SITE=0 omits the site, ETCD=1 adds the etcd gateway
	@cluster/local/run.sh start $(if $(BACKGROUND),--background)

stop: ## stop the local cluster
	@cluster/local/run.sh stop

clean-data: ## delete the local cluster's data and keys
	@cluster/local/run.sh clean

local-cluster: # test the script that starts and stops the local cluster
	Tests/EndToEnd/LocalCluster/run.sh

demo: programs ## take a tour of each service, with sample data
	@cluster/demo/demo.py run $(OPTIONS)

demo-failover: ## kill a node of the demo, and report the effect on donors
	@cluster/demo/demo.py failover $(OPTIONS)

package: export GALA_VERSION = $(VERSION)
package: programs ## build the Debian package, .build/package/gala.deb
	@$(MAKE) --no-print-directory packages MORE_PACKAGES="build-essential debhelper patchelf python3"
	$(SWIFT) build --package-path .build/checkouts/swift-argument-parser --scratch-path .build/manual \
		--product generate-manual
	cluster/package/build.sh --programs .build/release --checkouts .build/checkouts \
		--manual .build/manual/debug/generate-manual --output .build/package $(if $(VERSION),--version $(VERSION))

test: MORE_PACKAGES = $(TEST_PACKAGES)
test: packages ## lint, build, and run everything that CI runs
	@MAKE='$(MAKE)' Tests/phases.sh lint:mutations-apply,local-cluster,programs \
		test-programs:released-data,deployment,smoke,etcd-answers,allocations,disk-space \
		server-tests router-tests computing-tests:typecheck-tools,kills

test-programs: # build the tests and the tools, on top of the programs
	$(SWIFT_RELEASE) build --build-tests

typecheck-tools: # type-check the benchmarks, fuzzers and examples
	Tests/Lint/typecheck_tools.py

kills: # kill a process three times while it writes
	Tests/EndToEnd/CrashTrial/run.sh --kills 3 --cuts 0

tools: packages # build the tools of the nightly tier and of the benchmarks
	$(SWIFT_RELEASE) build

# Tests with servers run apart from the CPU-bound ones, so that they do not miss their deadlines.
SWIFT_TESTS = GLIBC_TUNABLES=glibc.malloc.hugetlb=1:glibc.malloc.tcache_count=4096:glibc.malloc.top_pad=16777216 \
	.build/release/galaPackageTests.xctest --testing-library swift-testing
ROUTER_TESTS = ^API(?!HTTPServer)[A-Za-z]*Tests\.
COMPUTING_TESTS = ^(Raft|KVStore|KVService|Simulation|Domain|DomainSimulation|TransactionExplorer)Tests\.

# Many of these hold a whole site in memory. Started all at once, they starve each other until their timeouts expire.
FEW_AT_ONCE = SWT_EXPERIMENTAL_MAXIMUM_PARALLELIZATION_WIDTH=16

server-tests:
	$(FEW_AT_ONCE) $(SWIFT_TESTS) --skip '$(ROUTER_TESTS)|$(COMPUTING_TESTS)'

router-tests:
	$(FEW_AT_ONCE) $(SWIFT_TESTS) --filter '$(ROUTER_TESTS)'

# A simulation holds its thread. With more tests than threads, an asynchronous test would wait behind each one.
computing-tests:
	SWT_EXPERIMENTAL_MAXIMUM_PARALLELIZATION_WIDTH=$$(nproc) $(SWIFT_TESTS) --filter '$(COMPUTING_TESTS)'

smoke: python ## run the main journeys on real nodes, with the programs that were built last
	$(TRIAL) smoke s3-permissions $(OPTIONS)

etcd-answers: python # compare the etcd gateway's answers with those of etcd, and run etcdctl
	$(TRIAL) etcd-answers etcdctl --short $(OPTIONS)

allocations: python # compare the allocations of common requests with their budgets; OPTIONS=--rewrite updates those
	$(TRIAL) allocations $(OPTIONS)

disk-space: python # delete on full disks; skipped without root
	$(TRIAL) disk-space --short $(OPTIONS)

# `make test` omits the two oldest releases, the older backups and most kills. `make releases` checks them too.
RELEASE_OPTIONS = --short
releases: RELEASE_OPTIONS =
releases: released-data # check the programs built by `make test` against all earlier releases

released-data: python # migrate the data of earlier releases, and repeat their requests
	@$(MAKE) --no-print-directory packages MORE_PACKAGES="curl faketime $(TEST_PACKAGES)"
	Tests/Releases/test_comparisons.py
	Tests/Releases/check.py $(RELEASE_OPTIONS)

deployment: # check systemd units, containers, manifests, alerts and manuals against the built programs
	@python3 -c 'import yaml' 2>/dev/null || $(MAKE) --no-print-directory packages MORE_PACKAGES="python3 python3-yaml"
	Tests/EndToEnd/Deployment/check.py

nightly: python ## run the long tests: PARTS="seeds fuzz" SHORT=1
	@Tests/Nightly/run.py $(if $(SHORT),--short) $(if $(OLD),--old "$(OLD)") $(PARTS)

# NAME counts only on the command line: some systems export the host's name under it.
SELECTED = $(if $(filter command line,$(origin NAME)),$(NAME))

trial: python ## test with real nodes: NAME=backup; no NAME lists them
	@$(if $(SELECTED),$(MAKE) --no-print-directory $(SELECTED:%=%-trial),$(TRIAL) --list)

# An unknown name is refused before the build.
%-trial: python
	@$(TRIAL) $* --help >/dev/null
	@$(MAKE) --no-print-directory $(if $(filter package setup failover settings,$*),package,programs)
	$(TRIAL) $* $(if $(SHORT),--short) $(if $(filter upgrade trials,$*),$(OLDER_RELEASES)) $(OPTIONS)

OLDER_RELEASES = $(if $(OLD),--old "$(OLD)") $(if $(EARLIER),--earlier $(EARLIER))

conformance: conformance-trial

pages-pictures: pages-programs # regenerate the screenshots in docs/pictures
	$(TRIAL) pages --only-journeys --only no-journey --pictures docs/pictures

pages-programs: programs python

harness: packages # run randomized Raft clusters for SEEDS (default 1..100000)
	$(SWIFT_RELEASE) run raft-harness --seeds $(SEEDS)

explore: packages # model-check the transaction protocol in small configurations
	$(SWIFT_RELEASE) build --product transaction-explorer
	.build/release/transaction-explorer run all

sim: packages ## simulate clusters under faults: SIM_SEEDS=1..100
	$(SWIFT_RELEASE) build --product galasim
	.build/release/galasim run --seeds $(SIM_SEEDS)
	.build/release/galasim run --seeds $(SIM_SEEDS) --workload donations
	.build/release/galasim run --seeds $(SIM_SEEDS) --workload payments
	.build/release/galasim run --seeds $(SIM_SEEDS) --workload tickets
	.build/release/galasim run --seeds $(SIM_SEEDS) --workload mixed
	.build/release/galasim run --seeds $(SIM_SEEDS) --workload promises
	.build/release/galasim run --seeds $(SIM_SEEDS) --workload dispatch
	.build/release/galasim run --seeds $(SIM_SEEDS) --workload indexes
	.build/release/galasim run --seeds $(SIM_SEEDS) --workload people
	.build/release/galasim run --seeds $(SIM_SEEDS) --workload backup
	.build/release/galasim run --seeds $(SIM_SEEDS) --workload repartitioning
	.build/release/galasim run --seeds $(SIM_SEEDS) --workload namespaces
	.build/release/galasim run --seeds $(SIM_SEEDS) --workload progress

mutants: packages ## check that the simulations detect seeded defects
	SWIFT_BUILD="$(SWIFT) build" Tests/Mutations/run.py $(OPTIONS)

crash: packages # test crash recovery with killed processes and simulated power loss (needs root)
	$(SWIFT_RELEASE) build --product crash-trial
	Tests/EndToEnd/CrashTrial/run.sh $(OPTIONS)

chaos: chaos-programs ## inject faults into real nodes: TIME=60 SEED=7 COLD=1
	.build/release/chaos run --seconds $(TIME) $(if $(SEED),--seed $(SEED)) $(if $(COLD),--cold-rows)

chaos-all: chaos # also run the donation, rolling-restart, snapshot and malformed-input scenarios
	.build/release/chaos gifts
	.build/release/chaos rolling
	.build/release/chaos snapshot
	.build/release/chaos abuse

chaos-programs: chaos-packages programs
	$(SWIFT_RELEASE) build --product chaos

chaos-packages:
	@$(MAKE) --no-print-directory packages MORE_PACKAGES="$(CHAOS_PACKAGES)"

fuzz: packages ## fuzz the decoders and parsers: TIME=60
	SWIFT_BUILD="$(SWIFT) build" TIME=$(TIME) Fuzz/run.sh

example: packages # build and run a program that uses the libraries through a git URL
	rm -rf .build/example/gala.git .build/example/data Examples/Library/Package.resolved
	git init -q --bare .build/example/gala.git
	git push -q .build/example/gala.git HEAD:refs/heads/main
	cd .build/example && PIN_GALA_PACKAGES= GALA_URL="file://$(CURDIR)/.build/example/gala.git" \
		$(SWIFT) run --package-path "$(CURDIR)/Examples/Library" --scratch-path "$(CURDIR)/.build/example/build"

example-client: programs # build a program that uses the Swift client through a git URL, and run it while nodes fail
	rm -rf .build/example-client/gala.git Examples/Client/Package.resolved
	git init -q --bare .build/example-client/gala.git
	git push -q .build/example-client/gala.git HEAD:refs/heads/main
	PIN_GALA_PACKAGES= GALA_URL="file://$(CURDIR)/.build/example-client/gala.git" \
		$(SWIFT) build --package-path Examples/Client --scratch-path .build/example-client/build
	Tests/EndToEnd/run.py swift-client --example .build/example-client/build/debug/Example

papers: packages # render sample receipts, tickets and tables into var/papers, and time them
	$(SWIFT_RELEASE) run pdf-samples var/papers

include Benchmarks/targets.mk
