# Build, run, test and measure Gala. `make help` lists the targets.

SHELL := /bin/bash
SWIFT ?= swift
SEEDS ?= 1..100000
SIM_SEEDS ?= 1..2000
TIME ?= 60
# GALA_BUILD changes only the settings of Gala's own targets (see Package.swift), so these two share the dependencies.
STATIC_RUNTIME = $(dir $(realpath $(shell command -v $(firstword $(SWIFT)))))../lib/swift_static
SWIFT_RELEASE = GALA_BUILD=$(if $(wildcard $(STATIC_RUNTIME)),static) $(SWIFT)
SWIFT_TESTING = GALA_BUILD=testing $(SWIFT)
# For `make check`: after a small change, most of the time goes to linking the test executable.
CHECK_FLAGS = -debug-info-format none -Xswiftc -use-ld=lld
PACKAGES = librocksdb-dev liblz4-dev libssl-dev libcurl4-openssl-dev libqrencode-dev libpango1.0-dev \
	libgmime-3.0-dev libxml2-dev libcmark-dev libvips-tools zlib1g-dev $(FONTS)
# Fonts for receipts and tickets: most scripts, Chinese, Japanese, Korean and emoji.
FONTS = fonts-linuxlibertine fonts-noto-core fonts-noto-cjk fonts-noto-color-emoji
# Tests read PDF files and QR codes with these.
TEST_PACKAGES = poppler-utils zbar-tools
# Optional for the chaos runs, which skip the faults that need them and say so.
CHAOS_PACKAGES = iproute2 nftables faketime

.DEFAULT_GOAL := help
.PHONY: run stop clean-data help packages lint programs check mutations-apply local-cluster test releases conformance harness explore sim mutants crash fuzz \
	papers bench chaos chaos-all chaos-programs chaos-packages upgrade-trial ticket-trial pages-trial \
	example pages-pictures pages-programs bench-http bench-donations bench-transactions bench-failover bench-profile \
	bench-timers bench-pages bench-programs demo demo-failover package package-trial deployment bench-tickets stripe-trial \
	mail-trial inbound-trial proxy-trial going-live-trial calendar-trial reports-trial import-trial config-trial bench-reports \
	dispatch-trial channels-trial backup-trial bench-dispatch bench-sustained doctor-trial bench-verify \
	nodes-trial growth-trial disks-trial resources-trial recovery-trial \
	bench-crowd bench-idle bench-limits bench-population

help: ## list the targets
	@grep -hE '^[a-z-]+:.*## ' $(MAKEFILE_LIST) | sed -E 's/^([a-z-]+):.*## /make \1	/' | expand -t 22

packages: ## install the missing Debian packages that the build needs
	@missing=$$(for p in $(PACKAGES) $(MORE_PACKAGES); do dpkg -s $$p >/dev/null 2>&1 || echo $$p; done); \
	if [ -n "$$missing" ]; then \
		echo "installing Debian packages:" $$missing; \
		sudo=$$([ "$$(id -u)" = 0 ] || echo sudo); \
		$$sudo apt-get update -qq && $$sudo env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq $$missing >/dev/null; \
	fi

lint: ## check the format of Swift, the purity of simulated code, and Python with ruff and mypy
	$(SWIFT) format lint --strict --parallel --recursive Package.swift Plugins Sources Tests Examples/Library/Package.swift \
		Examples/Library/Sources Benchmarks/Package.swift Benchmarks/Sources Fuzz/Package.swift Fuzz/Sources
	sh Tests/Lint/core-purity.sh
	sh Tests/Lint/numbers-once.sh
	@python3 -c 'import ensurepip' 2>/dev/null || $(MAKE) --no-print-directory packages MORE_PACKAGES="python3 python3-venv"
	sh Tests/Lint/python.sh
	python3 Tests/Lint/translations.py
	@command -v tidy >/dev/null || $(MAKE) --no-print-directory packages MORE_PACKAGES=tidy
	python3 Tests/Lint/markup.py

programs: packages ## build gala and galactl, optimized, into .build/release
	$(SWIFT_RELEASE) build -c release --target Programs

check: MORE_PACKAGES = $(TEST_PACKAGES)
check: packages ## build incrementally and run the tests that match FILTER, for example FILTER=TicketSale
	@[ -n "$(FILTER)" ] || { echo "FILTER must be a regular expression for the tests to run: make check FILTER=TicketSale" >&2; exit 2; }
	@# SwiftPM plans the whole build again if the environment changes, so it must not see FILTER.
	@env -u FILTER -u MAKEFLAGS -u MAKEOVERRIDES $(SWIFT) build $(CHECK_FLAGS) --product galaPackageTests
	@.build/debug/galaPackageTests.xctest --testing-library swift-testing --filter '$(value FILTER)' || { status=$$?; \
		[ $$status != 69 ] || echo 'No test matches FILTER=$(FILTER)' >&2; exit $$status; }

mutations-apply: ## check that each mutation patch still applies
	Tests/Mutations/run.py --check

run: programs ## start a local three-node cluster; with BACKGROUND=1, return once it is ready
	@cluster/local/run.sh start $(if $(BACKGROUND),--background)

stop: ## stop the local cluster
	@cluster/local/run.sh stop

clean-data: ## delete the local cluster's data and keys
	@cluster/local/run.sh clean

local-cluster: ## test the script that starts and stops the local cluster
	Tests/EndToEnd/LocalCluster/run.sh

demo: programs ## start the local cluster with sample causes, events and a stream of donations
	@cluster/demo/demo.py run $(OPTIONS)

demo-failover: ## during the demo, kill the node with the most leaders and report the effect on donors
	@cluster/demo/demo.py failover $(OPTIONS)

package: export GALA_VERSION = $(VERSION)
package: programs ## build the Debian package, .build/package/gala.deb
	@$(MAKE) --no-print-directory packages MORE_PACKAGES="build-essential debhelper patchelf python3"
	$(SWIFT) build -c release --package-path .build/checkouts/swift-argument-parser --scratch-path .build/manual \
		--product generate-manual
	cluster/package/build.sh --programs .build/release --checkouts .build/checkouts \
		--manual .build/manual/release/generate-manual --output .build/package $(if $(VERSION),--version $(VERSION))

package-trial: package ## install the package on new Debian systems, with systemd in namespaces (needs root)
	@$(MAKE) --no-print-directory packages MORE_PACKAGES="debootstrap systemd-container iproute2 python3-yaml"
	Tests/EndToEnd/Package/trial.py .build/package/gala.deb $(OPTIONS)

# These are CPU-bound. They run separately, so that tests with servers do not miss their deadlines.
COMPUTING_TESTS = ^(RaftTests|KVStoreTests|SimulationTests|DomainTests|DomainSimulationTests|TransactionExplorerTests)\.
# The API's suites with servers and short time limits run with the other packages' servers.
SERVER_SUITES = Direct|Live|Proxied|Feed|ServerCertificate|SameAnswers
# These compute more, but also have a test that listens on a port.
MIXED_SUITES = AnalyticsRoute|BackupRoute|DispatchJourney|KeyValue|MatchingRoute|MembershipGuard|OrderRoute|PositionRoute|SupportPrivacy
# A filter also sees a suite's own id, which has no slash, and then selects the whole suite.
MIXED_TESTS = ^APITests\.($(MIXED_SUITES))[A-Za-z]*Tests(/|$$)
# All others of the API are CPU-bound.
ROUTER_TESTS = ^APITests\.(?!($(SERVER_SUITES)|$(MIXED_SUITES))[A-Za-z]*Tests(/|$$))

test: MORE_PACKAGES = $(TEST_PACKAGES)
test: packages lint mutations-apply local-cluster ## lint, build and run all tests; failures are repeated at the end
	@mkdir -p .build
	@set -o pipefail; { $(SWIFT_TESTING) build -c release --build-tests && { \
		failed=0; \
		$(SWIFT_TESTING) test -c release --skip-build --skip '$(COMPUTING_TESTS)|$(ROUTER_TESTS)|$(MIXED_TESTS)' || failed=1; \
		$(SWIFT_TESTING) test -c release --skip-build --filter '$(MIXED_TESTS)' || failed=1; \
		$(SWIFT_TESTING) test -c release --skip-build --filter '$(ROUTER_TESTS)' || failed=1; \
		$(SWIFT_TESTING) test -c release --skip-build --filter '$(COMPUTING_TESTS)' || failed=1; \
		exit $$failed; }; } 2>&1 | tee .build/test.log || { \
		echo "Failures:"; grep -aE '✘|recorded an issue|error: ' .build/test.log | cut -c1-500 | tail -n 60; exit 1; }
	@$(MAKE) --no-print-directory releases deployment

releases: ## check the programs built by `make test` against the data, responses and API of earlier releases
	@command -v python3 >/dev/null || $(MAKE) --no-print-directory packages MORE_PACKAGES=python3
	Tests/Releases/check.py
	.build/release/release-f683285-library

deployment: ## check systemd units, containers, manifests, alerts and manuals against the built programs
	@python3 -c 'import yaml' 2>/dev/null || $(MAKE) --no-print-directory packages MORE_PACKAGES="python3 python3-yaml"
	Tests/EndToEnd/Deployment/check.py

conformance: programs ## check a cluster's responses against its OpenAPI document; OPTIONS go to the script
	@python3 -c 'import ensurepip' 2>/dev/null || $(MAKE) --no-print-directory packages MORE_PACKAGES=python3-venv
	@[ -x .build/conformance/bin/python ] || python3 -m venv .build/conformance
	@.build/conformance/bin/pip install --quiet --disable-pip-version-check -r Tests/EndToEnd/Conformance/requirements.txt
	.build/conformance/bin/python Tests/EndToEnd/Conformance/conformance.py $(OPTIONS)

harness: packages ## run randomized Raft clusters for SEEDS (default 1..100000)
	$(SWIFT_RELEASE) run -c release raft-harness --seeds $(SEEDS)

explore: packages ## model-check the transaction protocol in small configurations
	$(SWIFT_TESTING) build -c release --product transaction-explorer
	.build/release/transaction-explorer run all

sim: packages ## run the deterministic simulation of each workload for SIM_SEEDS (default 1..2000)
	$(SWIFT_RELEASE) build -c release --product galasim
	.build/release/galasim run --seeds $(SIM_SEEDS)
	.build/release/galasim run --seeds $(SIM_SEEDS) --workload donations
	.build/release/galasim run --seeds $(SIM_SEEDS) --workload payments
	.build/release/galasim run --seeds $(SIM_SEEDS) --workload tickets
	.build/release/galasim run --seeds $(SIM_SEEDS) --workload mixed
	.build/release/galasim run --seeds $(SIM_SEEDS) --workload dispatch
	.build/release/galasim run --seeds $(SIM_SEEDS) --workload backup

mutants: packages ## run the mutation tests: the simulations must detect each seeded defect
	SWIFT_BUILD="$(SWIFT) build" Tests/Mutations/run.py

crash: packages ## test crash recovery with killed processes and simulated power loss (needs root)
	$(SWIFT_RELEASE) build -c release --product crash-trial
	Tests/EndToEnd/CrashTrial/run.sh

chaos: chaos-programs ## inject process and network faults, splits, merges and moves for TIME seconds (default 60) and check the histories; SEED repeats a run
	.build/release/chaos run --seconds $(TIME) $(if $(SEED),--seed $(SEED))

chaos-all: chaos ## also run the donation, rolling-restart, snapshot and malformed-input scenarios
	.build/release/chaos gifts
	.build/release/chaos rolling
	.build/release/chaos snapshot
	.build/release/chaos abuse

upgrade-trial: programs ## upgrade from the programs in OLD=DIRECTORY under load, roll back, finalize, and grow; VIA lists the releases in between
	@[ -n "$(OLD)" ] || { echo "OLD must name a directory with gala and galactl of an older release" >&2; exit 2; }
	Tests/EndToEnd/Upgrade/upgrade.py --old "$(OLD)" --new .build/release
	Tests/EndToEnd/Nodes/upgrades.py --old "$(OLD)"
	Tests/EndToEnd/Nodes/upgraded_growth.py --old "$(OLD)" $(VIA)

nodes-trial: programs ## grow a node into three under load, and replace, add and remove nodes
	Tests/EndToEnd/Nodes/nodes.py

growth-trial: programs ## grow three nodes into six under load, split, merge and move partitions, and kill a node for good
	Tests/EndToEnd/Nodes/growth.py $(OPTIONS)

recovery-trial: programs ## lose two nodes of three for good, and recover with the third
	Tests/EndToEnd/Nodes/recovery.py

disks-trial: programs ## give one node of three each kind of disk fault under load
	Tests/EndToEnd/Nodes/disks.py

resources-trial: programs ## start nodes with wrong clocks, and fill their disks; needs root
	@$(MAKE) --no-print-directory packages MORE_PACKAGES=faketime
	Tests/EndToEnd/Nodes/resources.py

ticket-trial: programs ## sell 50 places to 200 buyers on three real nodes while two are killed in turn
	@$(MAKE) --no-print-directory packages MORE_PACKAGES=hledger
	Tests/EndToEnd/TicketSale/sale.py --programs .build/release

pages-trial: pages-programs ## test all web pages and user journeys in Chromium; OPTIONS go to the script
	.build/pages/bin/python Tests/EndToEnd/Pages/pages.py $(OPTIONS)

pages-pictures: pages-programs ## regenerate the screenshots in docs/pictures
	.build/pages/bin/python Tests/EndToEnd/Pages/pages.py --only nothing --pictures docs/pictures

pages-programs: programs
	@command -v "$(or $(CHROMIUM),chromium)" >/dev/null || $(MAKE) --no-print-directory packages MORE_PACKAGES=chromium
	@command -v tidy >/dev/null || $(MAKE) --no-print-directory packages MORE_PACKAGES=tidy
	@python3 -c 'import ensurepip' 2>/dev/null || $(MAKE) --no-print-directory packages MORE_PACKAGES=python3-venv
	@[ -x .build/pages/bin/python ] || python3 -m venv .build/pages
	@.build/pages/bin/pip install --quiet --disable-pip-version-check -r Tests/EndToEnd/Pages/requirements.txt

stripe-trial: programs ## test card payments with Stripe's official client, its types, and localstripe
	@python3 -c 'import ensurepip' 2>/dev/null || $(MAKE) --no-print-directory packages MORE_PACKAGES=python3-venv
	@[ -x .build/stripe/bin/python ] || python3 -m venv .build/stripe
	@.build/stripe/bin/pip install --quiet --disable-pip-version-check -r Tests/EndToEnd/Stripe/requirements.txt
	.build/stripe/bin/python Tests/EndToEnd/Stripe/trial.py
	@[ -x .build/stripe-contract/bin/python ] || python3 -m venv .build/stripe-contract
	@.build/stripe-contract/bin/pip install --quiet --disable-pip-version-check -r Tests/EndToEnd/Stripe/requirements-contract.txt
	.build/stripe-contract/bin/python Tests/EndToEnd/Stripe/contract.py

mail-trial: programs ## send receipts through Exim, which first refuses to relay and is then repaired
	@$(MAKE) --no-print-directory packages MORE_PACKAGES=exim4-daemon-light
	Tests/EndToEnd/Edge/mail.py --programs .build/release

inbound-trial: programs ## receive support mail and calendar replies through Exim
	@$(MAKE) --no-print-directory packages MORE_PACKAGES=exim4-daemon-light
	Tests/EndToEnd/Edge/inbound.py --programs .build/release

calendar-trial: programs ## compare the API's occurrences with those that two iCalendar libraries read
	@$(MAKE) --no-print-directory packages MORE_PACKAGES="libical-dev gcc python3-venv"
	@[ -x .build/calendar/bin/python ] || python3 -m venv .build/calendar
	@.build/calendar/bin/pip install --quiet --disable-pip-version-check -r Tests/EndToEnd/Calendar/requirements.txt
	.build/calendar/bin/python Tests/EndToEnd/Calendar/calendars.py $(OPTIONS)

reports-trial: programs ## tie the default reports to the ledger while money moves, and open them in LibreOffice
	@$(MAKE) --no-print-directory packages MORE_PACKAGES="libreoffice-calc poppler-utils"
	Tests/EndToEnd/Reports/reports.py --programs .build/release

import-trial: programs ## import gifts in every ordinary format, and a large file while nodes are killed (OPTIONS="--rows 1000000")
	Tests/EndToEnd/Imports/imports.py $(OPTIONS)

config-trial: programs ## change settings on three nodes, and measure when all apply them
	Tests/EndToEnd/Configuration/configuration.py $(OPTIONS)

dispatch-trial: programs ## serve 100 requests with 40 associates while nodes are killed; try orders and their money
	@$(MAKE) --no-print-directory packages MORE_PACKAGES=poppler-utils
	Tests/EndToEnd/Dispatch/trial.py --programs .build/release
	Tests/EndToEnd/Dispatch/orders.py --programs .build/release
	Tests/EndToEnd/Dispatch/money.py --programs .build/release

channels-trial: programs ## check Web Push with http_ece and Chromium, and SMS with Twilio's official client
	@$(MAKE) --no-print-directory packages MORE_PACKAGES="chromium python3-venv"
	@[ -x .build/channels/bin/python ] || python3 -m venv .build/channels
	@.build/channels/bin/pip install --quiet --disable-pip-version-check -r Tests/EndToEnd/Channels/requirements.txt
	.build/channels/bin/python Tests/EndToEnd/Channels/channels.py $(OPTIONS)

backup-trial: programs ## back up under load, and restore into one node and into five; OPTIONS go to the script
	Tests/EndToEnd/Backup/backup.py --programs .build/release $(OPTIONS)

going-live-trial: programs ## follow the checklist for going live, with the sandbox in place of Stripe
	Tests/EndToEnd/Edge/going_live.py --programs .build/release

doctor-trial: programs ## check that doctor notices expiring certificates, an unreachable node and a missing backup
	Tests/EndToEnd/Edge/doctor.py --programs .build/release

proxy-trial: programs ## check limits and logs behind nginx with TLS
	@$(MAKE) --no-print-directory packages MORE_PACKAGES=nginx
	Tests/EndToEnd/Edge/proxy.py --programs .build/release

chaos-programs: chaos-packages programs
	$(SWIFT_RELEASE) build -c release --product chaos

chaos-packages:
	@$(MAKE) --no-print-directory packages MORE_PACKAGES="$(CHAOS_PACKAGES)"

fuzz: packages ## fuzz each decoder with libFuzzer for TIME seconds (default 60)
	SWIFT_BUILD="$(SWIFT) build" TIME=$(TIME) Fuzz/run.sh

example: packages ## build and run a program that uses the libraries through a git URL
	rm -rf .build/example/gala.git .build/example/data Examples/Library/Package.resolved
	git init -q --bare .build/example/gala.git
	git push -q .build/example/gala.git HEAD:refs/heads/main
	cd .build/example && GALA_URL="file://$(CURDIR)/.build/example/gala.git" \
		$(SWIFT) run --package-path "$(CURDIR)/Examples/Library" --scratch-path "$(CURDIR)/.build/example/build"

papers: packages ## render sample receipts, tickets and tables into var/papers, and time them
	$(SWIFT_RELEASE) run -c release pdf-samples var/papers

bench: packages ## benchmark the Raft core, the log, the engine and id generation
	$(SWIFT) run -c release --package-path Benchmarks raft-benchmark
	$(SWIFT) run -c release --package-path Benchmarks store-benchmark
	$(SWIFT) run -c release --package-path Benchmarks id-benchmark

bench-http: bench-programs ## benchmark puts and gets over HTTP, compared with etcd if it is installed
	Benchmarks/HTTP/throughput.py $(OPTIONS)

bench-donations: bench-programs ## benchmark donations over HTTP, compared with PostgreSQL if it is installed
	Benchmarks/HTTP/donations.py $(OPTIONS)

bench-sustained: bench-programs ## send donations for twenty minutes, and check that garbage collection keeps up
	Benchmarks/HTTP/sustained.py $(OPTIONS)

bench-reports: bench-programs ## benchmark large reports, compared with PostgreSQL's COPY if it is installed
	Benchmarks/HTTP/reports.py $(OPTIONS)

bench-dispatch: bench-programs ## benchmark positions and the choice of an associate, compared with Redis
	@$(MAKE) --no-print-directory packages MORE_PACKAGES=redis-server
	$(SWIFT_RELEASE) build -c release --product bench-users
	Benchmarks/HTTP/dispatch.py $(OPTIONS)

bench-crowd: programs ## measure the latency of 1,000 users through a failover, moves of a replica and backups
	$(SWIFT_RELEASE) build -c release --product bench-users
	Benchmarks/HTTP/crowd.py $(OPTIONS)

bench-idle: programs ## measure the processor time and memory of idle nodes with 5 and with 1,000 partitions
	Benchmarks/HTTP/idle.py $(OPTIONS)

bench-limits: bench-programs ## measure the cost of the timestamp oracle, and of donations in a home that is split
	$(SWIFT_RELEASE) build -c release --product bench-users
	Benchmarks/HTTP/limits.py $(OPTIONS)

bench-population: programs ## benchmark profile reads and donations with up to ten million users
	$(SWIFT_RELEASE) build -c release --product bench-users
	Benchmarks/HTTP/population.py $(OPTIONS)

bench-verify: bench-programs ## measure galactl verify at up to a million donations
	Benchmarks/HTTP/verification.py $(OPTIONS)

bench-pages: bench-programs ## measure the processor time of public pages with 1,000 and 10,000 events
	Benchmarks/HTTP/pages.py $(OPTIONS)

bench-tickets: bench-programs ## benchmark ticket sales over HTTP, compared with PostgreSQL if it is installed
	Benchmarks/HTTP/tickets.py $(OPTIONS)

bench-transactions: bench-programs ## benchmark transactions over one, two and three partitions, and count their round trips
	Benchmarks/HTTP/transactions.py $(OPTIONS)

bench-failover: bench-programs ## measure the write outage when the leader is killed or paused, compared with etcd
	Benchmarks/HTTP/failover.py $(OPTIONS)

bench-profile: bench-programs ## profile a leader under load
	Benchmarks/HTTP/profile.py $(OPTIONS)

bench-timers: bench-programs ## measure the cost of a million pending timers, and of ten thousand that are due at once
	$(SWIFT_RELEASE) build -c release --product job-timers
	Benchmarks/HTTP/timers.py $(OPTIONS)

bench-programs: programs
	@$(MAKE) --no-print-directory packages MORE_PACKAGES=wrk
