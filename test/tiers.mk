# The tiers of tests. Each Go test declares its own tier, as docs/internals/testing.md describes.
# The steps of a tier only divide its tests by how they use the processors.

SLOW   ?= 10s
TIMES  := $(CURDIR)/bin/test-times
# Runs the Go tests of a step, and records their output and times in $(TIMES).
TESTRUN = $(CURDIR)/bin/testrun -log $(TIMES)/$@.json
# The same for tests that run the binary.
SYSTEST = TEST_MUSTER_BINARY=$(CURDIR)/$(BIN) $(TESTRUN)
# $(call except,PACKAGES,OTHERS) lists the packages that are not among the others.
except  = $(filter-out $(shell $(GO) list -e -find $(2)),$(shell $(GO) list -e -find $(1)))
# $(call parallel,TARGETS) makes the targets at the same time. Unlike -j, it passes no job server on to the tests.
parallel = printf '%s\n' $(1) | xargs -n 1 -P 0 $(MAKE) --no-print-directory
# $(call lanes,FOREGROUND,BACKGROUND) runs two lists of steps at once.
lanes   = MAKE="$(MAKE)" bash test/lanes.sh '$(strip $(1))' '$(strip $(2))'
.NOTPARALLEL:

.PHONY: check test test-more test-release race slowest record-release lint vet vet-macos
.PHONY: prepare prepare-more programs binaries old-binaries runner compile-ahead

# These packages need no server and finish quickly.
FAST := ./test/repo ./internal/... ./actors/... ./edge/... ./clients/go/... ./clients/wire/... ./cmd/...
# These import Chromium's DevTools protocol, which `make test` does not compile.
BROWSER := $(addprefix ./test/,testkit/chrome e2e/browser e2e/dart e2e/docs)

# By default, each test binary with the race detector sleeps for a second before it exits.
RACE := CGO_ENABLED=1 GORACE=atexit_sleep_ms=0 $(LESS_GC)
# With cgo, Pebble would compile the C library of zstd, which Muster's tables don't use.
RACE_TAGS := -tags pebblegozstd
# Build tags that hide tests from a plain `go test`. The linters see them all.
TAGS := -tags history,campaign,released

# Tiers

## check: the linters and the fast tests; needs only Go
check: lint runner
	$(LESS_GC) $(TESTRUN) -no-needs $(FAST) -- -short
	$(GO) test -run '^TestStory$$' ./node

## test: lint, the server, a real cluster with a failure, and the Go and JavaScript SDKs; needs only Go and Node
test:
	@$(call lanes,prepare,)
	@$(call lanes,test-units test-cluster test-node test-services test-js test-conformance,test-pure vet)

## test-more: long simulations, the race detector, browsers, other SDKs and the last release; installs what it lacks
test-more:
	@$(call lanes,prepare-more,)
	@$(call lanes,test-system test-other-sdks test-native-sdks test-python test-heavy test-last-release \
	  test-toolchains test-race test-race-node,\
	  compile-ahead test-race-virtual test-simulators test-virtual lint-python lint)

## test-release: what is too slow for every change, such as the packages, the site and upgrades from all releases
test-release:
	@$(call lanes,prepare-more test-packages test-site test-slow test-race-slow test-native-random \
	  test-released test-upgrade test-rollout test-browsers test-expo vet-macos,)

## race: every concurrent test with the race detector, and with all of its seeds
race: prepare-more
	$(RACE) $(TESTRUN) -race ./... -- $(RACE_TAGS) -timeout=4h -p 1 -parallel 1

## slowest: lists the tests that took longer than SLOW in the last run of each step
slowest: runner
	@for times in $(TIMES)/*.json; do \
	  bin/gotestsum tool slowest --jsonfile $$times --threshold $(SLOW) | sed "s/^/$$(basename $$times .json) /"; done

## record-release: saves this commit's data and public names for the compatibility tests of later releases
record-release: js
	$(GO) test -count=1 ./test/e2e/compat ./cmd/muster -run 'Released|Recorded' -record-release $$(git rev-parse --short HEAD)

# The steps of `make test`. Each needs `make prepare` first.

prepare:
	@$(call parallel,js $(CONSOLE) binaries)

binaries: chess build runner

runner:
	$(LESS_GC) $(GO) build -buildvcs=false -o bin/ ./tools/testrun gotest.tools/gotestsum

vet:
	@unformatted=$$(find . \( -path ./bin -o -name node_modules -o -name '.?*' \) -prune -o -name '*.go' -print | \
	  xargs "$$($(GO) env GOROOT)/bin/gofmt" -l) && \
	  if [ -n "$$unformatted" ]; then echo "not formatted:"; echo "$$unformatted"; exit 1; fi
	@echo "go vet"
	@$(LESS_GC) $(GO) vet $(TAGS) $(call except,$(TAGS) ./...,$(BROWSER))

# -timeout: in the background, a test may get no processor for many minutes.
test-pure:
	$(LESS_GC) $(TESTRUN) -tier quick -kind pure ./... -- -timeout=2h

test-units:
	$(LESS_GC) $(TESTRUN) -tier quick -kind concurrent $(FAST)

# Package node runs alone, because its tests keep both processors busy.
test-node:
	$(LESS_GC) $(TESTRUN) -tier quick -kind concurrent ./node -- -parallel 6

# -p 3: several of these packages mostly wait.
test-services:
	@$(LESS_GC) $(TESTRUN) -tier quick -kind concurrent $(call except,./...,$(FAST) ./node) -- -p 3 -parallel 6

test-js:
	cd clients/js && npm test
	cd edge/console && npm test

test-cluster:
	@$(SYSTEST) -tier quick -kind system $(call except,./...,./test/conformance)

test-conformance:
	$(SYSTEST) ./test/conformance -- -sdk js,go

# The steps of `make test-more`. Each needs `make prepare-more` first.

# The Kotlin and Swift clients are also tested against 0.5, which is too old for them.
OLD_BINARIES := bin/releases/$(RELEASE) bin/releases/0.5

# Installing programs leaves a processor free for the builds. The second command does nothing, unless git was just
# installed. No later step may replace the binary while tests run it.
prepare-more:
	@$(call parallel,programs binaries $(if $(shell command -v git),old-binaries))
	@$(MAKE) --no-print-directory build old-binaries

old-binaries: $(OLD_BINARIES)

# Go's modules are downloaded here, because a download at the background's priority can time out.
programs: packages js $(CONSOLE) $(SITE) $(PUSHER) $(TOOLCHAINS)
	@$(GO) list -deps -test ./... tool >/dev/null

# Fills Go's build cache for later steps, without linking anything.
compile-ahead:
	$(RACE) $(GO) list -export -deps -test -race $(RACE_TAGS) \
	  ./actors ./edge ./node ./cluster/... ./persistence ./cmd/... >/dev/null

## lint: the format check, go vet and staticcheck
lint: vet
	$(LESS_GC) $(GO) vet $(TAGS) $(BROWSER)
	$(LESS_GC) $(GO) tool staticcheck $(TAGS) ./...

lint-python:
	cd clients/python && export PATH="$(CURDIR)/bin/python/bin:$$PATH" && ruff format --no-cache --check && \
	  ruff check --no-cache && mypy --cache-dir=/dev/null

test-simulators:
	$(LESS_GC) $(TESTRUN) -tier more -kind pure ./... -- -timeout=2h

# A test in virtual time has no deadline in real time, so it can run in the background.
test-virtual:
	$(LESS_GC) $(TESTRUN) -tier more -kind concurrent -clock virtual ./... -- -timeout=2h

test-heavy:
	$(LESS_GC) $(TESTRUN) -tier more -kind concurrent -clock real ./...

test-system:
	$(SYSTEST) -tier more -kind system ./... -- -p 2 -parallel 3

test-other-sdks:
	$(SYSTEST) ./test/conformance -- -sdk react,csharp,dart

test-native-sdks:
	$(SYSTEST) ./test/conformance -- -sdk kotlin,swift

test-last-release:
	$(SYSTEST) ./test/released -- -tags released -parallel 2

test-python:
	cd clients/python && TEST_MUSTER_BINARY=$(CURDIR)/$(BIN) PYTHONPATH=$$PWD \
	  $(CURDIR)/bin/python/bin/pytest --quiet -p no:cacheprovider tests

test-toolchains:
	cd clients/js && TEST_MUSTER_BINARY=$(CURDIR)/$(BIN) npm run test:toolchains

# -short: the race detector slows tests down tenfold. Other steps run all seeds.
# Package persistence starts first, because it would otherwise run alone at the end.
test-race:
	@$(RACE) $(TESTRUN) -race -tier more -clock real ./persistence $(call except,./...,./node) -- \
	  $(RACE_TAGS) -short -parallel 4

test-race-virtual:
	@$(RACE) $(TESTRUN) -race -tier more -clock virtual $(call except,./...,./node) -- $(RACE_TAGS) -short -timeout=2h

test-race-node:
	$(RACE) $(TESTRUN) -race -tier more ./node -- $(RACE_TAGS) -parallel 2

# The steps of `make test-release`. Each needs `make prepare-more` first.

test-packages:
	cd clients/js && npm run test:package
	cd tools/release && $(SYSTEST) ./dist

test-site:
	cd tools/site && npm test

test-slow: $(addprefix bin/releases/,0.5 0.4 0.3 0.2 0.1)
	$(SYSTEST) -tier release ./... -- -p 2 -parallel 3

# -parallel 1: with the race detector, one cluster keeps two processors busy.
test-race-slow:
	$(RACE) $(TESTRUN) -race -tier release ./... -- $(RACE_TAGS) -short -timeout=4h -p 1 -parallel 1

test-native-random:
	$(SYSTEST) ./test/conformance -- -tags campaign -sdk kotlin,swift -run TestCampaign -seed 100 -duration 3m

test-released:
	$(SYSTEST) ./test/released -- -timeout=4h -tags released -all

test-upgrade:
	$(BIN) bench upgrade --release bin/releases/$(RELEASE)

test-rollout: bin/releases/$(RELEASE)
	@sh .ci/packages.sh control-plane
	cd tools/release && $(TESTRUN) .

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
