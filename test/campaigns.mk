# Long test campaigns and benchmarks. They belong to no tier, and run only on request.

SEEDS       ?= 20000
SHELLS      ?= 1000
RAFT        ?= 100000
KILLS       ?= 200
CHAOS_JOBS  ?= 2
FUZZ        ?= 30s
HISTORY_MB  ?= 5000
MODEL       ?= 1h
CONFORMANCE ?= 30m
BENCH_SDKS  ?= js,go,dart,kotlin,swift
PEER     := github.com/centrifugal/centrifugo/v6@v6.9.1
NATS     := github.com/nats-io/nats-server/v2@v2.15.3
COLYSEUS := @colyseus/core@0.18.17 @colyseus/ws-transport@0.18.4 @colyseus/schema@5.0.34 express@5.3.0

.PHONY: sim model conformance dotnet kill chaos history fuzz bench bench-sdks phone size peer release-binary colyseus realtime soak

## sim: the seeded simulators, many seeds; SEEDS=n for the pure cores, SHELLS=n for what is around them, RAFT=n for the Raft host
sim:
	MUSTER_SEEDS=$(SEEDS) $(GO) test -timeout 4h -run 'Test(Mixed|Lobby|Backfill|LargeCluster)?Sim$$' ./actors/presence ./actors/occupancy ./actors/chat ./actors/chat/search ./actors/lobby ./actors/directory ./actors/match ./actors/files ./cluster/health
	MUSTER_SEEDS=$(SHELLS) $(GO) test -timeout 4h -run 'Sim$$|TestHistories$$' ./actors ./edge ./cluster/meta
	MUSTER_SEEDS=$(RAFT) $(GO) test -timeout 8h -run 'TestSim$$' ./cluster

## model: random steps through all features, checked against the rules that hold across them, for MODEL
model: build
	TEST_MUSTER_BINARY=$(CURDIR)/$(BIN) $(GO) test -tags campaign -timeout 0 -count=1 -v ./test/model -run TestCampaign -duration $(MODEL)

## conformance: random faults between every SDK and the servers, with new seeds, for CONFORMANCE
conformance: build js
	TEST_MUSTER_BINARY=$(CURDIR)/$(BIN) $(GO) test -tags campaign -timeout 0 -count=1 -v ./test/conformance -run TestCampaign -duration $(CONFORMANCE)

## dotnet: the C# client's tests and the conformance suite on .NET instead of Mono; installs .NET in bin/dotnet
dotnet: build
	TEST_MUSTER_BINARY=$(CURDIR)/$(BIN) GO=$(GO) sh clients/csharp/dotnet/run.sh

## kill: kill -9 under durable load, KILLS times; then torn writes
kill:
	$(GO) test ./test/e2e/storage -timeout 2h -count=1 -v -run 'TestKill|TestTorn' -kills $(KILLS)

## chaos: break a cluster of processes, every scenario, CHAOS_JOBS at once; as root also its network and disks
chaos: build packages
	$(BIN) chaos --jobs $(CHAOS_JOBS)
	$(BIN) chaos growth two-machines zone-loss --cores 0 --edges 0 --both 6 --jobs $(CHAOS_JOBS) \
	  --report muster-chaos/six-nodes
	PATH="$(CURDIR)/bin/proxies/usr/sbin:$$PATH" $(BIN) chaos proxy-away proxy-freeze --proxy deploy/nginx.conf \
	  --jobs $(CHAOS_JOBS) --report muster-chaos/nginx
	@$(MAKE) bin/releases/$(RELEASE) && $(BIN) chaos rolling --from bin/releases/$(RELEASE) --report muster-chaos/upgrade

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
	@for s in presence floor connect watch churn match turns bots calls; do $(BIN) bench $$s || exit 1; done
	@$(BIN) bench overload
	@$(MAKE) peer && $(BIN) bench peer && $(BIN) bench latency
	@$(MAKE) colyseus && $(BIN) bench lobby

## bench-sdks: the CPU time of the calls of BENCH_SDKS, with 20 and 2,000 conversations; needs `make packages`
bench-sdks: build js
	TEST_MUSTER_BINARY=$(CURDIR)/$(BIN) $(GO) test -tags campaign -timeout 1h -count=1 -v ./test/conformance \
	  -run TestSDKCosts -sdk $(BENCH_SDKS)

## phone: what a returning phone transfers, stores and costs, beside RELEASE; takes 16 minutes, and needs `make packages`
phone: build bin/releases/$(RELEASE) js
	dir=$$(mktemp -d) && trap 'rm -rf "$$dir"' EXIT && \
	  git archive $(or $(COMMIT_$(RELEASE)),$(RELEASE)) clients/js | tar -x -C "$$dir" && \
	  set -- "$(RELEASE)=bin/releases/$(RELEASE),$$dir/clients/js/dist" \
	  "$(RELEASE)'s SDK=$(BIN),$$dir/clients/js/dist" "Now=$(BIN),clients/js/dist" && \
	  node clients/js/bench/phone.js "$$@" && node clients/js/bench/returns.js "$$@"
	$(SYSTEST) ./test/conformance -- -tags campaign -v -run TestPhoneTable -sdk kotlin,swift -patience 2m

## size: 200,000 users while nodes are killed, and 30 minutes of stored messages
size: build
	$(BIN) bench size

## peer: builds Centrifugo and NATS, which `muster bench` measures beside Muster
peer:
	GOBIN=$(CURDIR)/bin $(GO) install $(PEER)
	GOBIN=$(CURDIR)/bin $(GO) install $(NATS)

## release-binary: builds RELEASE, a release's number or any commit, which `muster bench release` compares with this one
release-binary: bin/releases/$(RELEASE)
	cp $< bin/muster-release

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
