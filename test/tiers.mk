# The tiers of tests. docs/internals/testing.md says what belongs where.
#
# Where two steps share a package, one runs the tests that a variable names, and the other skips the same variable. A
# test that is renamed therefore changes its step, and is never lost.

SLOW   ?= 10s
TIMES  := $(CURDIR)/bin/test-times
RUNNER := $(CURDIR)/bin/gotestsum
# $(call gotest,NAME) is `go test`, recording the time of each test in $(TIMES)/NAME.json. `make lint` runs vet.
gotest  = $(RUNNER) --format=pkgname --format-hide-empty-pkg --jsonfile=$(TIMES)/$(1).json -- -vet=off -timeout=30m
# $(call systest,NAME) is the same for tests that run the binary. Go's test cache would not notice a change to that.
systest = TEST_MUSTER_BINARY=$(CURDIR)/$(BIN) $(call gotest,$(1)) -count=1
# $(call except,PACKAGES,OTHERS) lists the packages that are not among the others.
except  = $(filter-out $(shell $(GO) list -e -find $(2)),$(shell $(GO) list -e -find $(1)))
empty  :=
# $(call named,TESTS) is a pattern for -run and -skip that matches exactly these tests.
named   = '^($(subst $(empty) $(empty),|,$(strip $(1))))$$'
# $(call parallel,TARGETS) makes the targets at the same time. Unlike -j, it passes no job server on to the tests.
parallel = printf '%s\n' $(1) | xargs -n 1 -P 0 $(MAKE) --no-print-directory
# $(call lanes,FOREGROUND,BACKGROUND) runs two lists of steps at once.
lanes   = MAKE="$(MAKE)" bash test/lanes.sh '$(strip $(1))' '$(strip $(2))'
.NOTPARALLEL:

.PHONY: check test test-more test-release race slowest record-release lint vet vet-macos
.PHONY: prepare prepare-more programs binaries compile-ahead

# Packages

# These need no server and finish quickly.
FAST := ./test/repo ./internal/... ./actors/... ./edge/... ./clients/go/... ./clients/wire/... ./cmd/...
# State machines and codecs. They start no goroutines, so the race detector has nothing to find in them, and their tests
# never wait in real time, so they can run in the background.
PURE := $(addprefix ./actors/,chat chat/search/... core directory/... files lobby match/... notify occupancy presence)
PURE += ./cluster/health ./actors/row/... ./clients/wire/... ./edge/request ./lab/matchsim ./tools/limitsgen
# With the race detector, these need -cpu 1: in virtual time, it crashes when two threads fire timers at once
# (golang/go#78156). Other packages use test/testkit/virtualtime.
VIRTUAL_TIME := ./actors/... ./edge/... ./clients/go/...
REAL_TIME := ./persistence/... ./cluster/...
# These start server processes, browsers and other programs.
SYSTEM := ./test/e2e/... ./test/model ./clients/csharp
# These import Chromium's DevTools protocol, which `make test` does not compile.
BROWSER := $(addprefix ./test/,testkit/chrome e2e/browser e2e/dart e2e/docs)

# Tests

# These need root, protoc, Prometheus or more npm packages, although the rest of their packages does not.
NEEDS_MORE := TestGeneratedFilesAreCurrent TestAlertRules TestPrometheus TestNetwork TestADiskOfItsOwn
NEEDS_MORE += TestPusherPackages TestPusherPackagesOutliveACore TestPusherGuide
NEEDS_MORE += TestOpenAPIGeneratesUsableTypeScript TestEventSourcePackageResumesBeforeTheFirstEvent
NEEDS_MORE_IN := ./clients/wire ./node ./lab/chaos
# The cluster of processes that `make test` breaks.
REAL_CLUSTER := TestClusterOfProcesses
# `make test` leaves these to `make test-release`. Tests of thousands of users, messages or random inputs:
HEAVY := TestStormOfJoins TestTenThousandPushesAndAKilledNode TestLargeRoomsOutliveNodes TestToFiveAndBack TestGrowth
HEAVY += TestRankedPoolMeetsItsGoals TestRetentionAndTheEndOfARoomDeleteManyFiles TestRoundTripThroughAFailover
HEAVY += TestCodecsAgree TestIndexProposesEveryMatch TestReadBack
# Tests of the simulators' own checkers:
HEAVY += TestBugs TestInjectedBugs TestSeveralBugs TestSimTurnsRed
# Conformance stories, which `make test-more` still runs on the other SDKs and, through React, on JavaScript:
HEAVY_STORIES := seed.* busyRoom catchUpAfterLongGap threadsAndForwardsWithHistory
# These build releases before the last one.
OLD_RELEASES := TestUpgradeFromOlderReleases TestSearchIndexOfThePreviousRelease
OLD_RELEASES += TestJoiningAClusterWhoseLevelWasNeverRaised TestBackupWithAnEarlierCLI
# Drills for rare operations, each with a cluster of its own, and the Dart compiler for the web.
SLOW_SYSTEM := TestSuccessor TestSecretIsReplaced TestCAIsReplaced TestClonedDisk TestOlderDisk TestRestoredTwice
SLOW_SYSTEM += TestBackupOfFourCores TestBackupOfAStoppedCore TestChaos TestDemoCluster TestDartWebExample

# The race detector slows tests down tenfold, so only `make race` runs these with it.
# Simulators that run in a single goroutine:
SIMULATORS := TestSim TestSimFailover TestSimDeposed TestSimTurnsRed TestBugs TestInjectedBugs TestHistories
SIMULATORS += TestTableHistories TestOutboxModel
# Tests that repeat a simulator with injected bugs:
REPETITIVE := TestSeveralBugs TestInjectedBugs
# Tests that idle through an hour or more of virtual time:
IDLE := TestEndedRoomLeavesNothing TestHidingIsAGoodbye TestShardTime TestStoredAhead TestOldestID
IDLE += TestSilentRoomIsTrimmed TestReportsExpireAndFreeTheirQuota TestDeletedMessageLeavesNoPreview
IDLE += TestStatusEndsInvisibleAndIdle
# Tests that reopen a copy of the store hundreds of times:
EXHAUSTIVE := TestCrash TestDamagedFiles
# Tests of large amounts of data, which run with it in `make test-release`, as the HTTP API's do.
RACE_BULK := TestCrowdedRoom TestSearchIsCharged TestFieldsOfClaimsArrive TestRoomShowsWhatMayBeSeen TestEraseMany
RACE_BULK += TestPurge.* TestScrub.* TestReclaim.* TestLargeSnapshot TestSmallCacheCaches TestGrowth TestToFiveAndBack
RACE_BULK += TestIncrementsFollowRandomChanges
# The whole-server tests that run with it for every change. `make test-release` runs the others.
RACE_NODE := TestStory TestZeroConfig TestKilledNodeComesBack TestNoDrainWindow TestClockFile TestFindDifferences
RACE_NODE += TestConversations TestListedConversations TestConversationList TestStalledFollower TestDirectRoom TestCast
RACE_NODE += TestOneDeviceIDForSeveralClients TestWatchWithMalformedIDs TestBotHearsAll ExampleStart
RACE_NODE += TestOddKeysAreNamed TestTryingOutPushesOnlyWhenAsked TestDevModeKeepsClientEventsOff
RACE_NODE += TestPusherMember.* TestPusherRefuses.* TestPusherSettings TestPusherSizeLimitsAreSettings
RACE_NODE += TestPusherIsOffUnlessSet TestPusherPingsAndDrains TestPusherChannelOutlivesItsNode

# By default, each test binary with the race detector sleeps for a second before it exits.
RACE := CGO_ENABLED=1 GORACE=atexit_sleep_ms=0 $(LESS_GC)
# With cgo, Pebble would compile the C library of zstd, which Muster's tables don't use.
RACE_FLAGS := -race -tags pebblegozstd
# Build tags that hide tests from a plain `go test`. The linters see them all.
TAGS := -tags history,campaign,released

# Tiers

## check: the linters and the fast tests; needs only Go
check: lint $(RUNNER)
	$(LESS_GC) $(call gotest,check) -short -skip $(call named,$(NEEDS_MORE)) $(FAST)
	$(call gotest,story) -run '^TestStory$$' ./node

## test: lint, the server, a real cluster with a failure, and the Go and JavaScript SDKs; needs only Go and Node
test:
	@$(call lanes,prepare,)
	@$(call lanes,test-units test-cluster test-node test-services test-js test-conformance,test-pure vet)

## test-more: the race detector, browsers, other SDKs, the last release, packages and proxies; installs what it lacks
test-more:
	@$(call lanes,prepare-more,)
	@$(call lanes,test-system test-other-sdks test-needs-more test-last-release test-archive test-toolchains test-race,\
	  compile-ahead test-site test-packages lint-python lint)

## test-release: what is too slow for every change, such as all seeds and upgrades from all releases
test-release:
	@$(call lanes,prepare-more test-all-seeds test-heavy test-slow-system test-race-bulk test-race-node \
	  test-old-releases test-released test-upgrade test-rollout test-browsers test-expo vet-macos,)

## race: all tests of the server and the Go SDK, with the race detector
race:
	$(RACE) $(call gotest,race-all) $(RACE_FLAGS) -timeout=4h -p 1 -cpu 1 $(VIRTUAL_TIME)
	$(RACE) $(call gotest,race-rest) $(RACE_FLAGS) -timeout=4h -p 1 -parallel 1 $(REAL_TIME) ./node/...

## slowest: lists the tests that took longer than SLOW in the last run of each step
slowest: $(RUNNER)
	@for times in $(TIMES)/*.json; do \
	  $(RUNNER) tool slowest --jsonfile $$times --threshold $(SLOW) | sed "s/^/$$(basename $$times .json) /"; done

## record-release: saves this commit's data and public names for the compatibility tests of later releases
record-release:
	$(GO) test -count=1 ./test/e2e/compat ./cmd/muster -run 'Released|Recorded' -record-release $$(git rev-parse --short HEAD)

# The steps of `make test`. Each needs `make prepare` first.

prepare:
	@$(call parallel,$(MODULES) $(CONSOLE) binaries)

binaries: chess build $(RUNNER)

$(RUNNER): go.mod
	$(LESS_GC) $(GO) build -buildvcs=false -o $@ gotest.tools/gotestsum
	@touch $@

vet:
	@unformatted=$$(find . \( -path ./bin -o -name node_modules -o -name '.?*' \) -prune -o -name '*.go' -print | \
	  xargs "$$($(GO) env GOROOT)/bin/gofmt" -l) && \
	  if [ -n "$$unformatted" ]; then echo "not formatted:"; echo "$$unformatted"; exit 1; fi
	@echo "go vet"
	@$(LESS_GC) $(GO) vet $(TAGS) $(call except,$(TAGS) ./...,$(BROWSER))

# -timeout: in the background, a test may get no processor for many minutes.
test-pure:
	$(LESS_GC) $(call gotest,pure) -timeout=2h -short -skip $(call named,$(NEEDS_MORE) $(HEAVY)) $(PURE)
	$(LESS_GC) $(call gotest,raft-sim) -timeout=2h -short -run '^TestSim' ./cluster

test-units:
	@$(LESS_GC) $(call gotest,units) -short -skip $(call named,$(HEAVY)) $(call except,$(FAST),$(PURE))

# Package node runs alone, because its tests keep both processors busy.
test-node:
	$(LESS_GC) $(call gotest,node) -parallel 6 -skip $(call named,$(NEEDS_MORE) $(HEAVY)) ./node

# -p 3: several of these packages mostly wait.
test-services:
	$(LESS_GC) $(call gotest,raft) -short -parallel 6 -skip $(call named,TestSim.* $(HEAVY)) ./cluster
	@$(LESS_GC) $(call gotest,services) -short -p 3 -parallel 6 -skip $(call named,$(NEEDS_MORE) $(HEAVY)) \
	  $(call except,./...,$(FAST) $(PURE) $(SYSTEM) $(BROWSER) ./cluster ./node ./test/conformance)

test-js:
	cd clients/js && npm test
	cd edge/console && npm test

test-cluster:
	$(call systest,cluster) -run $(call named,$(REAL_CLUSTER)) ./test/e2e/cluster

test-conformance:
	$(call systest,conformance) -skip TestConformance/$(call named,$(HEAVY_STORIES)) ./test/conformance -sdk js,go

# The steps of `make test-more`. Each needs `make prepare-more` first.

# The second build does nothing, unless git was just installed. No later step may replace the binary while tests run it.
prepare-more:
	@$(call parallel,programs binaries)
	@$(MAKE) --no-print-directory build bin/releases/$(RELEASE)

# Go's modules are downloaded here, because a download at the background's priority can time out.
programs: packages $(MODULES) $(CONSOLE) $(SITE) $(PUSHER) $(TOOLCHAINS)
	@$(GO) list -deps -test ./... tool >/dev/null
	@cd tools/release && $(GO) list -deps -test ./... >/dev/null
	@for os in darwin windows; do GOOS=$$os $(GO) list -deps ./cmd/muster >/dev/null || exit 1; done

# Fills Go's build cache for later steps, without linking anything.
compile-ahead:
	cd tools/release && $(LESS_GC) $(GO) list -export -deps -test ./dist >/dev/null
	$(RACE) $(GO) list -export -deps -test $(RACE_FLAGS) ./actors ./edge ./node ./cluster/... ./persistence >/dev/null

## lint: the format check, go vet and staticcheck
lint: vet
	$(LESS_GC) $(GO) vet $(TAGS) $(BROWSER)
	$(LESS_GC) $(GO) tool staticcheck $(TAGS) ./...

lint-python:
	cd clients/python && export PATH="$(CURDIR)/bin/python/bin:$$PATH" && ruff format --no-cache --check && \
	  ruff check --no-cache && mypy --cache-dir=/dev/null

test-system:
	$(call systest,system) -p 2 -parallel 3 \
	  -skip $(call named,$(REAL_CLUSTER) $(SLOW_SYSTEM) $(OLD_RELEASES)) $(SYSTEM)

test-other-sdks:
	$(call systest,other-sdks) ./test/conformance -sdk react,csharp,dart

test-needs-more:
	$(call gotest,needs-more) -run $(call named,$(NEEDS_MORE)) $(NEEDS_MORE_IN)

test-last-release:
	$(call systest,last-release) -tags released ./test/released

test-race:
	@$(RACE) $(call gotest,race-actors) $(RACE_FLAGS) -short -cpu 1 \
	  -skip $(call named,$(REPETITIVE) $(IDLE) $(RACE_BULK)) $(call except,$(VIRTUAL_TIME),$(PURE) ./edge/api)
	$(RACE) $(call gotest,race-cluster) $(RACE_FLAGS) -short -p 3 -parallel 6 \
	  -skip $(call named,$(SIMULATORS) $(EXHAUSTIVE) $(RACE_BULK)) $(REAL_TIME) ./actors/presence
	$(RACE) $(call gotest,race-node) $(RACE_FLAGS) -parallel 2 -run $(call named,$(RACE_NODE)) ./node
	$(RACE) $(call gotest,race-services) $(RACE_FLAGS) -parallel 2 $(call except,./node/...,./node)

test-site:
	cd tools/site && npm test

test-archive:
	cd tools/release && $(call systest,archive) -run 'ServesTheDemo|InstalledWheel' ./dist

test-toolchains:
	cd clients/js && TEST_MUSTER_BINARY=$(CURDIR)/$(BIN) npm run test:toolchains

test-packages:
	cd clients/js && npm run test:package
	cd tools/release && $(call systest,packages) -timeout=2h -skip 'ServesTheDemo|InstalledWheel' ./dist

# The steps of `make test-release`. Each needs `make prepare-more` first.

test-all-seeds:
	@$(LESS_GC) $(call gotest,all-seeds) -p 2 \
	  $(call except,./...,$(SYSTEM) $(BROWSER) ./node ./cmd/... ./test/conformance)

# The step above includes the heavy tests of its packages.
test-heavy:
	$(LESS_GC) $(call gotest,heavy) -run $(call named,$(HEAVY)) ./node ./cmd/...
	$(call systest,heavy-stories) -run TestConformance/$(call named,$(HEAVY_STORIES)) ./test/conformance -sdk js,go

test-slow-system:
	$(call systest,slow-system) -p 2 -parallel 3 -run $(call named,$(SLOW_SYSTEM)) $(SYSTEM)

test-race-bulk:
	$(RACE) $(call gotest,race-api) $(RACE_FLAGS) -short -cpu 1 -skip $(call named,$(REPETITIVE) $(IDLE)) ./edge/api
	$(RACE) $(call gotest,race-bulk-actors) $(RACE_FLAGS) -short -cpu 1 -run $(call named,$(RACE_BULK)) ./actors ./edge
	$(RACE) $(call gotest,race-bulk-cluster) $(RACE_FLAGS) -short -run $(call named,$(RACE_BULK)) $(REAL_TIME)

# -parallel 1: with the race detector, one cluster keeps two processors busy.
test-race-node:
	$(RACE) $(call gotest,race-node-rest) $(RACE_FLAGS) -timeout=4h -parallel 1 -skip $(call named,$(RACE_NODE)) ./node

test-old-releases: $(addprefix bin/releases/,0.3 0.2 0.1)
	$(call systest,old-releases) -run $(call named,$(OLD_RELEASES)) $(SYSTEM)

test-released:
	$(call systest,released) -timeout=4h -tags released ./test/released -releases all

test-upgrade:
	$(BIN) bench upgrade --release bin/releases/$(RELEASE)

test-rollout: bin/releases/0.4
	@sh .ci/packages.sh control-plane
	cd tools/release && $(call gotest,rollout) -count=1 .

# Selenium and Expo need a newer Node than the SDK does.
NEW_NODE := PATH="$(CURDIR)/bin/node/bin:$$PATH" TEST_MUSTER_BINARY=$(CURDIR)/$(BIN)

test-browsers:
	@sh .ci/packages.sh browsers
	@$(NEW_NODE) $(MAKE) --no-print-directory $(SELENIUM)
	cd clients/js && npx tsc -p platforms
	$(NEW_NODE) xvfb-run --auto-servernum node --test clients/js/platforms/browsers.check.ts

test-expo:
	@sh .ci/packages.sh expo
	$(NEW_NODE) node --test clients/js/platforms/expo.check.ts

vet-macos:
	GOOS=darwin $(LESS_GC) $(GO) vet $(TAGS) ./...
