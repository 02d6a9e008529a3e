# The tools that make generated code and check the source, pinned.
BUF              = github.com/bufbuild/buf/cmd/buf@v1.76.0
PROTOC_GEN_GO    = google.golang.org/protobuf/cmd/protoc-gen-go@v1.36.12
PROTOC_GEN_GRPC  = google.golang.org/grpc/cmd/protoc-gen-go-grpc@v1.6.2
GOLANGCI_LINT    = github.com/golangci/golangci-lint/v2/cmd/golangci-lint@v2.16.0

# Debug information takes a tenth of a first build. All targets omit it, so that they share their compiled
# packages. SQLite keeps -O2, because -O1 slows queries down.
NO_DWARF = -gcflags=all=-dwarf=false
export GOFLAGS := $(NO_DWARF) $(filter-out $(NO_DWARF),$(shell go env GOFLAGS))
export CGO_CFLAGS ?= -O2

TOOLS = $(CURDIR)/.tools
DEMO  = demo

.PHONY: build cross dist demo test test-all test-rest test-new cover stress endure check bench verdicts generate clean

# The programs that benchctl copies to other hosts.
PROGRAMS = ./cmd/benchctl-agent ./cmd/benchctl-engine ./plugins/...

# benchctl and all plugins, into bin/. The compiler and the linker free little memory, so collecting
# garbage early only costs CPU time. The first line compiles without linking, and starts with SQLite,
# whose C code would otherwise keep one core busy at the end.
build: export GOGC = off
build: export GOMEMLIMIT = 1GiB
build:
	go list -export github.com/mattn/go-sqlite3 ./cmd/benchctl $(PROGRAMS) >/dev/null
	go build -ldflags "-w $$(.ci/ldflags)" -o bin/ ./cmd/benchctl
	.ci/build-static bin $(PROGRAMS)
	cp plugins/pymap/benchctl-plugin-pymap bin/

# The agent and the plugins for hosts of another platform, into bin/ as NAME-PLATFORM.
CROSS_OS   = $(word 1,$(subst -, ,$(PLATFORM)))
CROSS_ARCH = $(word 2,$(subst -, ,$(PLATFORM)))
cross:
	$(if $(CROSS_ARCH),,$(error name a platform, as in `make cross PLATFORM=linux-arm64`))
	CGO_ENABLED=0 GOOS=$(CROSS_OS) GOARCH=$(CROSS_ARCH) go build -ldflags '-s -w' -o bin/$(PLATFORM)/ $(PROGRAMS)
	cd bin/$(PLATFORM) && for program in *; do mv "$$program" "../$$program-$(PLATFORM)"; done
	rmdir bin/$(PLATFORM)

# A tarball and a .deb, into dist/.
dist:
	.ci/dist

# Compares two bundled stores by cluster size and threads. Neither needs a long warm-up.
# Each demo gets a new directory, so that it replaces nothing. Queries follow the link while
# there is no benchctl.db. The programs that the demo does not need are built after its answer.
# Its budget allows three rounds, but none for more precision. With --repeat, each would have the single nodes.
COMPARE   = bin/benchctl suite run compare-stores --store etcd,raftembed
DEMO_LINK = benchctl-demo.db
demo: PROGRAMS = ./plugins/etcd/cmd/... ./plugins/raftembed/cmd/...
demo: build
	@set -e; dir='$(DEMO:/=)'; n=1; \
	while [ -e "$$dir" ] || [ -L "$$dir" ]; do n=$$((n + 1)); dir='$(DEMO:/=)'-$$n; done; \
	mkdir -p "$$dir"; \
	set -- $(COMPARE) --threads 1,8,64 --budget 3m --warmup 500ms --duration 1s --archive "$$dir/benchctl.db" --report "$$dir/report"; \
	echo "$$@"; "$$@"; \
	if [ -L $(DEMO_LINK) ] || [ ! -e $(DEMO_LINK) ]; then ln -sfn "$$dir/benchctl.db" $(DEMO_LINK); fi
	@echo 'Building the other plugins.'
	@$(MAKE) --silent build
	@echo 'To add ZooKeeper, install it (see docs/stores/zookeeper.md) and run:'
	@echo '  $(COMPARE),zookeeper'

# The tests that need only Go and a C compiler. PACKAGES narrows them, and RACE=1 tests the
# packages in which goroutines share memory with the race detector. A package of the stages that measure is one of
# them as soon as its code or its tests start a goroutine, or use a channel or a lock, unless it is too slow for that.
PACKAGES = ./... ./.ci/testrun
SHARING  = ^[[:space:]]*go |<-|"sync|/sync/|AfterFunc|httptest|\.Parallel
WATCHED  = text model loadgen deploy plan execute archive testing analysis/judging/culprit analysis/wording/finding analysis/tracking/history \
	app/catalog app/plotting app/revision
TOO_SLOW = model/stats deploy/conformance deploy/emulate/disk
RACING   = ./core/driver/... ./core/plugin \
	$(filter-out $(TOO_SLOW:%=./internal/%/),$(sort $(dir $(shell grep -rlE --include='*.go' '$(SHARING)' $(WATCHED:%=./internal/%))))) \
	$(filter-out $(EMBEDDED),$(addsuffix ...,$(sort $(dir $(wildcard ./plugins/*/*.go)))) ./plugins/internal/...)
TESTRUN  = go run ./.ci/testrun $(if $(RACE),-race '$(RACING)') $(if $(PART),-part '$(PART)') $(TESTFLAGS)

test:
	$(TESTRUN) short $(PACKAGES)

# Also the tests that need root or installed programs, as far as this machine has them.
# PART narrows them to one part of .ci/parts.txt.
test-all: test
	$(MAKE) test-rest

# Only the tests that the last `make test` skipped. Here, RACE=1 omits the plugins that embed their
# server, because these tests put it under load.
test-rest: EMBEDDED = ./plugins/etcd/... ./plugins/nats/... ./plugins/raftembed/...
test-rest:
	$(TESTRUN) rest

# Repeats the test functions and scripts that changed since a commit, with two busy loops in every
# second round. SHORT=1 skips those of the full tier.
ROUNDS = 10
test-new:
	$(if $(SINCE),,$(error name a commit, as in `make test-new SINCE=main`))
	$(TESTRUN) -rounds $(ROUNDS) $(if $(SHORT),-short) new '$(SINCE)' $(PACKAGES)

# Statement coverage of all tests.
cover:
	rm -rf $(TOOLS)/cover && mkdir -p $(TOOLS) && mkdir -m 777 $(TOOLS)/cover
	$(MAKE) test-all TESTFLAGS='-cover $(TOOLS)/cover'
	go tool covdata textfmt -i $(TOOLS)/cover -o $(TOOLS)/cover.out
	go tool cover -func $(TOOLS)/cover.out | tail -n 1

# Repeats the tests on a busy machine, to find those that fail by chance.
stress:
	exec .ci/stress $(ROUNDS) $(MAKE) test-all RACE=1 PACKAGES='$(PACKAGES)'

# The long forms of tests: more kills, corruptions, power losses and simulated trials, and
# checks of power loss against real filesystems and of outages against an independent client.
endure:
	ARCHIVE_TEST_LONG=1 go test -v -timeout 30m -run 'Killed|AllAtOnce|LockedArchive|NothingDamaged' ./internal/archive
	POWER_TEST_LONG=1 go test -v -timeout 60m -tags endure -run 'TestPowerLoss|TestRealFilesystems' ./internal/deploy/emulate/disk ./plugins/...
	KILLED_TEST_LONG=1 go test -v -timeout 30m -run TestNothingIsLeftOfRunsWithFaults ./internal/e2e/clusters
	go test -v -tags endure -timeout 30m -run 'AgainstAnIndependentClient|TestFailovers' ./internal/e2e/clusters
	.ci/kubernetes go test -v -tags endure -timeout 3h -run TestDefaultSuitesInPods ./internal/e2e/clusters
	go test -v -tags endure -timeout 120m -run 'TestRentedMachinesAtLength|TestEveryKindSurvivesALostHost' ./internal/e2e/clusters
	STATS_TEST_LONG=1 go test -v -timeout 30m ./internal/model/stats
	STATS_TEST_LONG=1 go test -v -timeout 30m -run AdaptiveGates ./internal/analysis/results
	STATS_TEST_LONG=1 go test -v -timeout 30m -run ErrorRatesWithSharedNoise ./internal/analysis/comparing/difference

# Format, lint with the import rules, the controller's types on macOS, go.mod tidy,
# generated code fresh. The linter and the compiler that it calls would spend much of their time collecting garbage.
SOURCES = .ci cmd core docs internal plugins migrations workloads
check: export GOGC = off
check: export GOMEMLIMIT = 4GiB
check: $(TOOLS)/tools
	test -z "$$(gofmt -l $(SOURCES))" || { gofmt -d $(SOURCES); exit 1; }
	$(TOOLS)/golangci-lint run ./... ./.ci/testrun ./.ci/typecheck
	go run ./.ci/typecheck darwin arm64 ./cmd/benchctl
	go mod tidy -diff
	$(TOOLS)/buf lint
	PATH="$(TOOLS):$$PATH" $(TOOLS)/buf generate -o $(TOOLS)/generated
	diff -r -x '*.proto' -x doc.go core/protocol/driverpb $(TOOLS)/generated/core/protocol/driverpb

# The measurements of benchctl's overhead in docs/reference/measurements.md. The last benchmarks compare the
# load generator with other tools, in pairs, and take several minutes.
bench: build
	go test -run '^$$' -bench . ./core/sample ./internal/model/load ./internal/loadgen/engine/... ./internal/archive
	go test -run '^$$' -bench Archive -benchtime 3x -timeout 40m ./internal/e2e/benchmarks
	go test -run '^$$' -bench 'ChartsPage|Import' -benchtime 1x ./internal/e2e/benchmarks
	go test -run '^$$' -bench BlockDevice -benchtime 3x -timeout 20m -p 1 ./internal/deploy/emulate/syncdelay ./internal/app/runner
	go test -run '^$$' -bench LongRun -benchtime 1x ./internal/e2e/benchmarks
	go test -run '^$$' -bench Providers -benchtime 7x ./internal/e2e/benchmarks
	go test -run '^$$' -bench Against -benchtime 11x -timeout 40m ./internal/e2e/benchmarks

# Error rates of comparisons and histories on this machine, against a store with known behaviour.
verdicts:
	go test -run '^$$' -bench 'Verdicts|Changes' -benchtime 20x -timeout 60m ./internal/e2e/benchmarks

generate: $(TOOLS)/tools
	PATH="$(TOOLS):$$PATH" $(TOOLS)/buf generate

$(TOOLS)/tools: Makefile
	mkdir -p $(TOOLS)
	GOBIN=$(TOOLS) go install $(BUF)
	GOBIN=$(TOOLS) go install $(PROTOC_GEN_GO)
	GOBIN=$(TOOLS) go install $(PROTOC_GEN_GRPC)
	GOBIN=$(TOOLS) go install $(GOLANGCI_LINT)
	touch $@

# Removes what can be built again. Results stay, including those of the demo.
clean:
	rm -rf bin $(TOOLS) dist stress
