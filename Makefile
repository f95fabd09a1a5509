# Muster. `make help` lists the targets.

# The product is built without cgo, as images hold it: one static file. Only the race detector needs cgo.
export CGO_ENABLED = 0
# All targets share these flags, and therefore Go's build cache. Leaving out the debug information saves compile time.
SHARED_FLAGS := -trimpath -gcflags=all=-dwarf=false -ldflags=-w
export GOFLAGS := $(filter-out $(SHARED_FLAGS),$(GOFLAGS)) $(SHARED_FLAGS)
# Trades memory for CPU time in Go's tools and in test binaries. Server processes under test keep their default.
LESS_GC := GOGC=300

GO     ?= go
BIN    := bin/muster
# The commit is in the binary wherever git can tell it.
BUILD  := $(GO) build -buildvcs=$(if $(and $(wildcard .git),$(shell git rev-parse HEAD 2>/dev/null)),true,false)
PREFIX ?= /usr/local
ARCHS  ?= amd64 arm64
PLATFORMS ?= $(ARCHS:%=linux-%) $(ARCHS:%=darwin-%) windows-amd64
RELEASE ?= 0.4
# The commit of each release.
COMMIT_0.1 := 0349bb2
COMMIT_0.2 := adc6776
COMMIT_0.3 := 066f4549
COMMIT_0.4 := d44caa8d
# What the browser client is built, checked and tested with.
MODULES := clients/js/node_modules/.package-lock.json
# What the console is made of.
CONSOLE := edge/console/node_modules/.package-lock.json
# What the manual's site is built with.
SITE := tools/site/node_modules/.package-lock.json
# Pusher's own packages, eventsource and openapi-typescript, which tests run against Muster.
PUSHER := node/testdata/pusher/node_modules/.package-lock.json

.PHONY: help demo demo-cluster build install cross dist dist-csharp dist-check packages proto docs manifest defects clean
.DEFAULT_GOAL := demo

## help: this list
help:
	@sed -n 's/^## //p' $(MAKEFILE_LIST) | \
	  awk '{ name = $$1; sub(/:$$/, "", name); sub(/^[^ ]+ /, ""); printf "%-15s %s\n", name, $$0 }'

## demo: one node, embedded storage, the demo page; prints its address
demo:
	@echo "Building Muster. The first build takes a few minutes, because Go downloads and compiles the dependencies."
	@echo "A server then starts and prints the demo's URL. Press Ctrl-C to stop it."
	@$(MAKE) --no-print-directory build
	$(BIN) serve --dev --push --pusher

## demo-cluster: three nodes, and a page with buttons that kill, freeze and restart them
demo-cluster: build
	$(BIN) demo-cluster

## build: the server and CLI, as bin/muster
build:
	$(LESS_GC) $(BUILD) -o $(BIN) ./cmd/muster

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

%/node_modules/.package-lock.json: %/package-lock.json
	cd $* && npm ci --no-audit --no-fund

## packages: installs the programs that make test-more needs, on Debian and as root
packages:
	@sh .ci/packages.sh

# The binary is moved into place, because a test may be building the same one.
bin/releases/%:
	@git cat-file -e $(or $(COMMIT_$*),$*)^{commit} 2>/dev/null || { echo "Release $* is built from the git history," \
	  "which this directory lacks. Use a full clone, or run: git fetch --unshallow" >&2; exit 1; }
	dir=$$(mktemp -d) && trap 'rm -rf "$$dir"' EXIT && git archive $(or $(COMMIT_$*),$*) | tar -x -C "$$dir" && \
	  mkdir -p $(@D) && $(LESS_GC) $(GO) build -C "$$dir" -buildvcs=false -o $(CURDIR)/$@.$$$$ ./cmd/muster && mv $@.$$$$ $@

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

clean:
	rm -rf bin

include test/tiers.mk test/campaigns.mk
