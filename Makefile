# The tools that make generated code and check the source, pinned.
BUF              = github.com/bufbuild/buf/cmd/buf@v1.75.0
PROTOC_GEN_GO    = google.golang.org/protobuf/cmd/protoc-gen-go@v1.36.12
PROTOC_GEN_GRPC  = google.golang.org/grpc/cmd/protoc-gen-go-grpc@v1.6.2
GOLANGCI_LINT    = github.com/golangci/golangci-lint/v2/cmd/golangci-lint@v2.15.0

TOOLS = $(CURDIR)/.tools
DEMO  = demo

.PHONY: build demo test test-hosts test-pods stress stress-hosts stress-pods endure check bench verdicts generate clean

# benchctl and all plugins, into bin/.
build:
	go build -o bin/ ./cmd/... ./plugins/...
	CGO_ENABLED=0 go build -ldflags '-s -w' -o bin/ ./cmd/benchctl-agent
	cp plugins/pymap/benchctl-plugin-pymap bin/

# The question that the project began with, answered on this machine.
demo: build
	rm -rf $(DEMO) && mkdir -p $(DEMO)
	bin/benchctl run create-set-delete --store raftembed --nodes 1,3 --threads 1,10 \
		--repeat 6 --duration 1s --warmup 500ms --archive $(DEMO)/benchctl.db
	bin/benchctl plot throughput --archive $(DEMO)/benchctl.db -o $(DEMO)/throughput.svg
	bin/benchctl plot threads --archive $(DEMO)/benchctl.db -o $(DEMO)/threads.svg
	bin/benchctl plot latency --archive $(DEMO)/benchctl.db -o $(DEMO)/latency.svg

# Everything that CI runs. Each test runs once: where goroutines share memory with the
# race detector, but for those that load it more than they could tell it. Most
# tests wait for stores more than they compute.
AT_ONCE = 4
RACING  = ./core/driver/... ./core/protocol ./core/engine/... ./core/plugin ./core/client ./core/launch ./core/host/... ./core/node ./core/machine ./core/network ./core/internal/... ./core/experiment ./core/archive ./plugins/...
HEAVY   = Conformance|Passwords|TLS|Damaged|EveryChangeIs|VerifyFinds|KilledAtAnyMoment|KilledWhile|FullDisk|EverySchema|ArchivesOfOthers|OldArchive|ProcessesWrite|AnUpgrade|Upgrading|ATornTail|DamageIsAnError|DeletionsSurvive|TheSameLogGives|SnapshotRoundTrip|BoundedInBytes|PercentilesAreThose|UnpacksToMuch|WhatCannotBeDecided
HEAVIES = $(sort $(dir $(shell grep -rlE --include='*_test.go' '^func (Test|Fuzz)\w*($(HEAVY))' $(RACING:/...=))))
OTHERS  = $(filter-out $(shell go list $(RACING)),$(shell go list ./...))
TEST    = go test -ldflags='-s -w' -p $(AT_ONCE) -parallel 6 -timeout 30m
# Or each process that a test starts with the race detector waits for a second at its end.
export GORACE = atexit_sleep_ms=0

test: check
	go build ./...
	$(TEST) $(OTHERS)
	$(TEST) -race -skip '$(HEAVY)' $(RACING)
	$(TEST) -run '$(HEAVY)' $(HEAVIES)

# Runs on five machines with OpenSSH's server, which are made of this one in namespaces, as
# root. They print how long it takes until nothing is left of those that are harmed.
test-hosts:
	BENCHCTL_TEST_HOSTS=1 go test -v -parallel 4 -timeout 10m -run ManyHosts ./cmd/benchctl

# Tests beside a Kubernetes cluster that is made for them, as root: .ci/kubernetes says what
# it needs. One package after the other, as a test drains a node.
test-pods:
	.ci/kubernetes go test -v -p 1 -timeout 10m -run Pod ./core/host/kube ./cmd/benchctl

# All those tests, ROUNDS times on a machine that is kept busy, or only those of
# PACKAGES, all with the race detector: what fails once in a while fails here.
ROUNDS   = 10
PACKAGES =
stress:
ifeq ($(PACKAGES),)
	exec .ci/stress $(ROUNDS) $(AT_ONCE) '' '' "$(OTHERS)" -race '-test.skip=$(HEAVY)' "$(RACING)" '' '-test.run=$(HEAVY)' "$(HEAVIES)"
	$(MAKE) stress-hosts
	$(MAKE) stress-pods
else
	exec .ci/stress $(ROUNDS) $(AT_ONCE) -race '' "$(PACKAGES)"
endif

stress-hosts:
	BENCHCTL_TEST_HOSTS=1 exec .ci/stress $(ROUNDS) 1 '' -test.run=ManyHosts ./cmd/benchctl

stress-pods:
	exec .ci/kubernetes .ci/stress $(ROUNDS) 1 '' -test.run=Pod './core/host/kube ./cmd/benchctl'

# The long forms of tests that have short ones in `test`: archives whose processes are
# killed at many moments, that others lock for long, that many use at once, and that are
# damaged anywhere; stores that lose power twenty times; and runs with faults that are
# killed at twenty moments.
endure:
	ARCHIVE_TEST_LONG=1 go test -v -timeout 30m -run 'Killed|AllAtOnce|LockedArchive|NothingDamaged' ./core/archive
	POWER_TEST_LONG=1 go test -v -timeout 60m -run 'TestPowerLoss|TestRealFilesystems' ./core/disk ./plugins/...
	KILLED_TEST_LONG=1 go test -v -timeout 30m -run TestNothingIsLeftOfRunsWithFaults ./cmd/benchctl

# Format, vet, lint with the import rules, generated code fresh, go.mod tidy.
check: $(TOOLS)/tools
	test -z "$$(gofmt -l cmd core docs plugins migrations workloads)" || { gofmt -d cmd core docs plugins migrations workloads; exit 1; }
	go vet ./...
	$(TOOLS)/golangci-lint run ./...
	go mod tidy -diff
	$(TOOLS)/buf lint
	PATH="$(TOOLS):$$PATH" $(TOOLS)/buf generate -o $(TOOLS)/generated
	diff -r -x '*.proto' -x doc.go core/protocol/driverpb $(TOOLS)/generated/core/protocol/driverpb

# The figures of docs/performance.md, and those of docs/hosts.md; the last ones compare the
# load generator with its peers, in pairs, and take some minutes.
bench:
	go test -run '^$$' -bench . ./core/sample ./core/load ./core/engine/... ./core/archive
	go test -run '^$$' -bench Archive10 -benchtime 10x -timeout 20m ./cmd/benchctl
	go test -run '^$$' -bench LongRun -benchtime 1x ./cmd/benchctl
	go test -run '^$$' -bench Providers -benchtime 7x ./cmd/benchctl
	go test -run '^$$' -bench Against -benchtime 11x -timeout 40m ./cmd/benchctl

# How often comparisons and histories err on this machine, on a store that is known.
verdicts:
	go test -run '^$$' -bench 'Verdicts|Changes' -benchtime 20x -timeout 60m ./cmd/benchctl

generate: $(TOOLS)/tools
	PATH="$(TOOLS):$$PATH" $(TOOLS)/buf generate

$(TOOLS)/tools: Makefile
	mkdir -p $(TOOLS)
	GOBIN=$(TOOLS) go install $(BUF)
	GOBIN=$(TOOLS) go install $(PROTOC_GEN_GO)
	GOBIN=$(TOOLS) go install $(PROTOC_GEN_GRPC)
	GOBIN=$(TOOLS) go install $(GOLANGCI_LINT)
	touch $@

clean:
	rm -rf bin $(DEMO) $(TOOLS) stress
