# Muster. `make demo` needs Go and make, `make test` Node, too; it brings the other programs.

# The product is built without cgo, as images hold it: one static file. Only the race detector needs cgo.
export CGO_ENABLED = 0

GO     ?= go
BIN    := bin/muster
# The commit is in the binary wherever git can tell it.
BUILD  := $(GO) build $(if $(shell git rev-parse HEAD 2>/dev/null),-buildvcs=true)
PREFIX ?= /usr/local
ARCHS  ?= amd64 arm64
PLATFORMS ?= $(ARCHS:%=linux-%) $(ARCHS:%=darwin-%) windows-amd64
SEEDS  ?= 20000
SHELLS ?= 1000
RAFT   ?= 100000
KILLS  ?= 200
FUZZ   ?= 30s
SLOW   ?= 10s
HISTORY_MB ?= 5000
MODEL  ?= 1h
CONFORMANCE ?= 30m
RELEASE ?= 0.4
# The commit of each release.
COMMIT_0.1 := 0349bb2
COMMIT_0.2 := adc6776
COMMIT_0.3 := 066f4549
COMMIT_0.4 := d44caa8d
PEER   := github.com/centrifugal/centrifugo/v6@v6.9.1
COLYSEUS := @colyseus/core@0.18.17 @colyseus/ws-transport@0.18.4 @colyseus/schema@5.0.34 express@5.3.0
# What the browser client is built, checked and tested with.
MODULES := clients/js/node_modules/.package-lock.json
# What the console is made of.
CONSOLE := edge/console/node_modules/.package-lock.json
# What the manual's site is built with.
SITE := tools/site/node_modules/.package-lock.json
# Pusher's own packages, eventsource and openapi-typescript, which tests run against Muster.
PUSHER := node/testdata/pusher/node_modules/.package-lock.json

.PHONY: demo demo-cluster build install dist dist-csharp test check integration e2e slowest record-release race sim model conformance dotnet kill chaos history fuzz bench size peer colyseus release-binary realtime soak lint proto docs manifest defects packages ci clean
.PHONY: cross dist-check
.PHONY: foreground background prepare programs binaries compile-ahead test-pure test-units test-node test-services test-js test-race test-e2e test-conformance test-site test-rollout test-packages

## demo: one node, embedded storage, the demo page; prints its address
demo:
	@echo "Building Muster. The first build takes a few minutes, because Go downloads and compiles the dependencies."
	@echo "A server then starts and prints the demo's URL. Press Ctrl-C to stop it."
	@$(MAKE) --no-print-directory build
	$(BIN) serve --dev --push --pusher

## demo-cluster: three nodes, and a page with buttons that kill, freeze and restart them
demo-cluster: build
	$(BIN) demo-cluster

build:
	$(BUILD) -o $(BIN) ./cmd/muster

## install: muster with its completions, systemd unit and example settings below PREFIX (/usr/local)
install:
	@if command -v $(GO) >/dev/null; then $(MAKE) --no-print-directory build; fi # sudo may hide Go: run make build before
	sh tools/release/tree.sh $(BIN) $(BIN) $(PREFIX) $(DESTDIR)

## cross: compiles the release's binary for each of PLATFORMS into bin/cross
# The variables keep a developer's settings out of the binaries.
cross:
	@echo "Building for $(PLATFORMS). The first build takes a few minutes for each."
	@rm -rf bin/cross
	@for platform in $(PLATFORMS); do \
	  GOOS=$${platform%-*} GOARCH=$${platform#*-} GOAMD64=v1 GOARM64=v8.0 GOFLAGS=-trimpath \
	  $(BUILD) -ldflags='-s -w' -o bin/cross/$$platform ./cmd/muster || exit 1; done

## dist: every file of a release, with checksums, in bin/dist; needs git and Node, but no Docker
dist: build cross site $(MODULES) $(CONSOLE)
	@rm -rf bin/dist
	@cd tools/release && $(GO) run ./dist ../..

## dist-csharp: only the C# client's packages for Unity and NuGet
dist-csharp:
	@cd tools/release && $(GO) run ./dist ../.. csharp

## dist-check: make dist, then compares the result with that of a fresh clone, and runs the registries' dry runs
dist-check: dist packages
	dir=$$(mktemp -d) && trap 'rm -rf "$$dir"' EXIT && git clone --quiet . "$$dir" && $(MAKE) -C "$$dir" dist && \
	  diff bin/dist/SHA256SUMS "$$dir/bin/dist/SHA256SUMS"
	cd tools/release && $(GO) test -count=1 -tags registries ./dist -run DryRuns

## site: the manual as a static site with search, in bin/site; needs Node
.PHONY: site
site: $(MODULES) $(SITE)
	node tools/site/build.js
	@echo "Open bin/site/index.html in a browser, or copy bin/site to any web server."

# The tiers of tests. docs/internals/testing.md says what belongs where.

# $(call gotest,NAME) is `go test`, recording the time of each test in $(TIMES)/NAME.json. `make lint` runs vet.
TIMES  := $(CURDIR)/bin/test-times
RUNNER := $(CURDIR)/bin/gotestsum
gotest  = $(RUNNER) --format=pkgname --format-hide-empty-pkg --jsonfile=$(TIMES)/$(1).json -- -vet=off -timeout=30m
# $(call except,PACKAGES,OTHERS) lists the packages that are not among the others.
except  = $(filter-out $(shell $(GO) list $(2)),$(shell $(GO) list $(1)))

# $(call parallel,TARGETS) makes the targets at the same time. Unlike -j, it passes no job server on to the tests.
parallel = printf '%s\n' $(1) | xargs -n 1 -P 0 $(MAKE) --no-print-directory
.NOTPARALLEL:

# Packages whose tests need no server and finish quickly.
FAST := ./test/repo ./internal/... ./actors/... ./edge/... ./clients/go/... ./clients/wire/... ./cmd/...
# State machines and codecs. They start no goroutines, so the race detector has nothing to find in them, and their tests
# never wait in real time, so they can run in the background.
PURE := $(addprefix ./actors/,chat chat/search/... core directory/... files lobby match/... notify occupancy presence)
PURE += ./cluster/health ./actors/row/... ./clients/wire/... ./edge/request ./lab/matchsim ./tools/limitsgen
E2E  := ./test/e2e/... ./test/model
# The race detector slows tests down tenfold, so it skips these, and they run without it.
# Simulators that run in a single goroutine:
SIMULATORS := ^Test(Sim|Sim(Failover|Deposed|TurnsRed)|(Injected)?Bugs|(Table)?Histories|OutboxModel)$$
# Tests that repeat a simulator with injected bugs:
REPETITIVE := ^Test(Several|Injected)Bugs$$
# Tests that idle through an hour or more of virtual time:
IDLE := ^Test(EndedRoomLeavesNothing|HidingIsAGoodbye|ShardTime|StoredAhead|OldestID|SilentRoomIsTrimmed)$$
IDLE := $(IDLE)|^Test(ReportsExpireAndFreeTheirQuota|DeletedMessageLeavesNoPreview|StatusEndsInvisibleAndIdle)$$
# Tests that reopen a copy of the store hundreds of times:
EXHAUSTIVE := ^Test(Crash|DamagedFiles)$$
# Trades memory for CPU time in Go's tools and in test binaries. Server processes under test keep their default.
LESS_GC := GOGC=300
# By default, each test binary with the race detector sleeps for a second before it exits.
RACE := CGO_ENABLED=1 GORACE=atexit_sleep_ms=0 $(LESS_GC)
# With cgo, Pebble would compile the C library of zstd, which Muster's tables don't use.
RACE_FLAGS := -race -tags pebblegozstd
# Runs a command only on processors that have nothing else to do.
WHEN_IDLE ?= $(shell chrt --idle 0 true 2>/dev/null && echo chrt --idle 0 || echo nice -n 19)

# Tests that wait for timers and processes leave the processors idle for much of the time. The steps in BACKGROUND only
# compute, so `make test` runs them in those gaps. Their output follows when they end, or last of all if they fail.
FOREGROUND := test-units test-node test-services test-js test-e2e test-conformance test-rollout test-race
BACKGROUND := compile-ahead lint test-pure test-site test-packages

# A third of `make test` is compiling, and nothing reads the debug information.
test: export GOFLAGS += -gcflags=all=-dwarf=false -ldflags=-w

## test: everything that a change must pass
test: prepare
	@rm -f bin/background.log
	@$(call parallel,foreground background) || { cat bin/background.log 2>/dev/null; exit 1; }

foreground: $(FOREGROUND)

background:
	@$(WHEN_IDLE) $(MAKE) --no-print-directory $(BACKGROUND) >bin/background.log 2>&1
	@cat bin/background.log && rm bin/background.log

# TestGeneratedFilesAreCurrent needs protoc, so it runs in `make integration`.
## check: lint and the fast tests, with fewer seeds; needs only Go
check: lint $(RUNNER)
	$(LESS_GC) $(call gotest,check) -short -skip '^TestGeneratedFilesAreCurrent$$' $(FAST)
	$(call gotest,story) -run '^TestStory$$' ./node

## integration: the fast tests with all seeds, nodes, storage, the SDKs, and the race detector
integration: prepare test-pure test-units test-node test-services test-js test-race

## e2e: processes, browsers, the manual, packages, and compatibility with earlier releases
e2e: prepare test-e2e test-conformance test-rollout test-site test-packages

# The steps of the tiers. Each needs `make prepare` first.

# The second build does nothing, unless git was just installed. No later step may replace the binary while tests run it.
prepare:
	@$(call parallel,programs binaries)
	@$(MAKE) --no-print-directory build

# Go's modules are downloaded here, because a download at the background's priority can time out.
programs: packages $(MODULES) $(CONSOLE) $(SITE) $(PUSHER)
	@cd tools/release && $(GO) list -deps -test ./... >/dev/null
	@for os in darwin windows; do GOOS=$$os $(GO) list -deps ./cmd/muster >/dev/null || exit 1; done

binaries:
	@$(LESS_GC) $(MAKE) --no-print-directory build $(RUNNER)

# Fills Go's build cache for later steps, without linking anything.
compile-ahead: $(addprefix bin/releases/,0.4 0.3 0.2 0.1)
	cd tools/release && $(LESS_GC) $(GO) list -export -deps -test ./... >/dev/null
	$(RACE) $(GO) list -export -deps -test $(RACE_FLAGS) ./actors ./edge ./node ./cluster/... ./persistence >/dev/null

# -timeout: in the background, a test may get no processor for many minutes.
test-pure:
	$(LESS_GC) $(call gotest,pure) -timeout=2h $(PURE)
	$(LESS_GC) $(call gotest,raft-sim) -timeout=2h -run '^TestSim' ./cluster

test-units:
	$(LESS_GC) $(call gotest,units) $(call except,$(FAST),$(PURE))

# Package node runs alone, because its tests keep both processors busy.
test-node:
	$(LESS_GC) $(call gotest,node) -parallel 6 ./node

# -p 3: several of these packages mostly wait.
test-services:
	$(call gotest,raft) -parallel 6 -skip '^TestSim' ./cluster
	$(call gotest,services) -p 3 -parallel 6 $(call except,./...,$(FAST) $(PURE) $(E2E) ./cluster ./node ./test/conformance)

test-js:
	cd clients/js && npm test
	cd edge/console && npm test

# -cpu 1: in virtual time the race detector crashes when two threads fire timers at once (golang/go#78156).
test-race:
	$(RACE) $(call gotest,race-actors) $(RACE_FLAGS) -short -cpu 1 -skip '$(REPETITIVE)|$(IDLE)' \
	  $(call except,./actors/... ./edge/... ./clients/...,$(PURE))
	$(RACE) $(call gotest,race-cluster) $(RACE_FLAGS) -short -p 3 -parallel 6 -skip '$(SIMULATORS)|$(EXHAUSTIVE)' \
	  ./persistence/... ./cluster/... ./actors/presence
	$(RACE) $(call gotest,race-node) $(RACE_FLAGS) -parallel 2 ./node/...

# -count=1: Go's test cache does not notice a change to the binary or the browser.
test-e2e:
	TEST_MUSTER_BINARY=$(CURDIR)/$(BIN) $(call gotest,e2e) -count=1 -p 2 -parallel 3 $(E2E)

test-conformance:
	TEST_MUSTER_BINARY=$(CURDIR)/$(BIN) $(call gotest,conformance) -count=1 ./test/conformance

test-site:
	cd tools/site && npm test

test-rollout:
	cd tools/release && $(call gotest,rollout) -count=1 .
	cd tools/release && TEST_MUSTER_BINARY=$(CURDIR)/$(BIN) $(call gotest,archive) -count=1 -run ServesTheDemo ./dist

test-packages:
	cd tools/release && TEST_MUSTER_BINARY=$(CURDIR)/$(BIN) $(call gotest,packages) -count=1 -timeout=2h \
	  -skip ServesTheDemo ./dist

## slowest: lists the tests that took longer than SLOW in the last run of each tier
slowest: $(RUNNER)
	@for times in $(TIMES)/*.json; do \
	  $(RUNNER) tool slowest --jsonfile $$times --threshold $(SLOW) | sed "s/^/$$(basename $$times .json) /"; done

## record-release: saves this commit's data and public names for the compatibility tests of later releases
record-release:
	$(GO) test -count=1 ./test/e2e/compat ./cmd/muster -run 'Released|Recorded' -record-release $$(git rev-parse --short HEAD)

race:
	CGO_ENABLED=1 $(GO) test -race -timeout 30m ./...

$(RUNNER): go.mod
	$(GO) build -o $@ gotest.tools/gotestsum
	@touch $@

$(MODULES): clients/js/package-lock.json
	cd clients/js && npm ci

$(CONSOLE): edge/console/package-lock.json
	cd edge/console && npm ci

$(SITE): tools/site/package-lock.json
	cd tools/site && npm ci

$(PUSHER): node/testdata/pusher/package-lock.json
	cd node/testdata/pusher && npm ci

packages:
	@sh .ci/packages.sh

## sim: the seeded simulators, many seeds; SEEDS=n for the pure cores, SHELLS=n for what is around them, RAFT=n for the Raft host
sim:
	MUSTER_SEEDS=$(SEEDS) $(GO) test -timeout 4h -run 'Test(Mixed|Lobby|Backfill)?Sim$$' ./actors/presence ./actors/occupancy ./actors/chat ./actors/chat/search ./actors/lobby ./actors/directory ./actors/match ./actors/files ./cluster/health
	MUSTER_SEEDS=$(SHELLS) $(GO) test -timeout 4h -run 'Sim$$|TestHistories$$' ./actors ./edge ./cluster/meta
	MUSTER_SEEDS=$(RAFT) $(GO) test -timeout 8h -run 'TestSim$$' ./cluster

## model: random steps through all features, checked against the rules that hold across them, for MODEL
model: build
	TEST_MUSTER_BINARY=$(CURDIR)/$(BIN) $(GO) test -tags campaign -timeout 0 -count=1 -v ./test/model -run TestCampaign -duration $(MODEL)

## conformance: random faults between every SDK and the servers, with new seeds, for CONFORMANCE
conformance: build $(MODULES)
	TEST_MUSTER_BINARY=$(CURDIR)/$(BIN) $(GO) test -tags campaign -timeout 0 -count=1 -v ./test/conformance -run TestCampaign -duration $(CONFORMANCE)

## dotnet: the C# client's tests and the conformance suite on .NET instead of Mono; installs .NET in bin/dotnet
dotnet: build
	TEST_MUSTER_BINARY=$(CURDIR)/$(BIN) GO=$(GO) sh clients/csharp/dotnet/run.sh

## kill: kill -9 under durable load, KILLS times; then torn writes
kill:
	$(GO) test ./test/e2e/storage -timeout 2h -count=1 -v -run 'TestKill|TestTorn' -kills $(KILLS)

## chaos: break a cluster of processes, every scenario; as root also its network and disks
chaos: build
	$(BIN) chaos
	@$(MAKE) bin/releases/$(RELEASE) && $(BIN) chaos rolling --from bin/releases/$(RELEASE)

## history: replace a node, back up, restore and reclaim space with HISTORY_MB megabytes of chat history on three nodes
history: build
	TEST_MUSTER_BINARY=$(CURDIR)/$(BIN) $(GO) test -tags history -timeout 4h -count=1 -v ./test/history -megabytes $(HISTORY_MB)

## fuzz: every fuzz target for FUZZ each
fuzz:
	@for pkg in $$($(GO) list ./...); do \
	  for target in $$($(GO) test -list '^Fuzz' $$pkg | grep '^Fuzz'); do \
	    echo "$$pkg $$target"; $(GO) test -run '^$$' -fuzz "^$$target\$$" -fuzztime $(FUZZ) $$pkg || exit 1; \
	  done; done

## bench: the standard scenarios on this machine, server on one core, generator on the other
bench: build
	@for s in floor idle connect watch churn slow send offline groups growth across cluster crowd match turns bots; do $(BIN) bench $$s || exit 1; done
	@$(BIN) bench overload
	@$(MAKE) peer && $(BIN) bench peer && $(BIN) bench latency
	@$(MAKE) colyseus && $(BIN) bench lobby

## size: 200,000 users while nodes are killed, and 30 minutes of stored messages
size: build
	$(BIN) bench size

## peer: builds Centrifugo, which `muster bench peer` measures beside Muster
peer:
	GOBIN=$(CURDIR)/bin $(GO) install $(PEER)

## release-binary: builds RELEASE, a release's number or any commit, which `muster bench release` compares with this one
release-binary: bin/releases/$(RELEASE)
	cp $< bin/muster-release

# The binary is moved into place, because a test may be building the same one.
bin/releases/%:
	dir=$$(mktemp -d) && trap 'rm -rf "$$dir"' EXIT && git archive $(or $(COMMIT_$*),$*) | tar -x -C "$$dir" && \
	  mkdir -p $(@D) && $(LESS_GC) $(GO) build -C "$$dir" -buildvcs=false -o $(CURDIR)/$@.$$$$ ./cmd/muster && mv $@.$$$$ $@

## colyseus: installs Colyseus, which `muster bench lobby` measures beside Muster; needs Node 22
colyseus:
	npm install --prefix bin/colyseus --no-audit --no-fund --save-exact $(COLYSEUS)
	cp lab/bench/colyseus.mjs bin/colyseus/

## realtime: a client that falls silent, with the default ping and grace (46 s)
realtime:
	$(GO) test ./test/e2e/server -run TestSilentClient -count=1 -real-time

## soak: ten minutes of churn at half load
soak: build
	$(BIN) bench churn --half --duration 10m

lint:
	@out=$$(gofmt -l $$(git ls-files '*.go' | grep -v '\.pb\.go$$')); \
	  if [ -n "$$out" ]; then echo "not formatted:"; echo "$$out"; exit 1; fi
	$(LESS_GC) $(GO) vet -tags history,campaign ./...
	$(LESS_GC) $(GO) tool staticcheck -tags history,campaign ./...

## proto: regenerates what the schemas generate; the result is committed
proto:
	sh clients/wire/generate.sh
	sh actors/generate.sh
	$(GO) run ./clients/wire/internal/copygen

## docs: renders the reference of errors, settings, limits and the HTTP API, the OpenAPI document, the server packages and the SDKs' versions from the code
docs:
	$(GO) test ./internal/release -run Packages -update
	$(GO) test ./clients/wire -run Docs -update
	$(GO) test ./cmd/muster -run 'ConfigurationDocs|OpenAPIGolden' -update
	$(GO) run ./clients/wire/internal/apigen
	$(GO) run ./tools/limitsgen

## manifest: renders deploy/kubernetes.yaml from the Helm chart
manifest: packages
	cd tools/release && $(GO) test -count=1 . -run ManifestIsRendered -update

## defects: measures how soon each injected bug is found, and writes testdata/bugs.csv in its package; some ten minutes
defects:
	$(GO) test -timeout 1h -count=1 -run TestVerification $(sort $(dir $(shell grep -rlw simtest.Table --include='*_test.go' ./actors ./cluster ./edge))) -update

ci:
	bash .ci/run

clean:
	rm -rf bin
