# kubectl-mssql. `make` lists the targets.
SHELL := /bin/bash
.SHELLFLAGS := -eu -o pipefail -c
.DEFAULT_GOAL := help

BIN        := bin
VERSION    ?= 0.9.0
COMMIT     := $(shell git rev-parse --short HEAD 2>/dev/null)
DATE       := $(shell git log -1 --format=%cI 2>/dev/null)
PKG        := github.com/kubectl-mssql/kubectl-mssql
LDFLAGS    := -s -w -funcalign=4 -X $(PKG)/pkg/version.version=$(VERSION) -X $(PKG)/pkg/version.commit=$(COMMIT) -X $(PKG)/pkg/version.date=$(DATE)
GOBUILD    := CGO_ENABLED=0 go build -trimpath -gcflags '$(PKG)/pkg/c...=-l' -ldflags '$(LDFLAGS)'
# With the flags of the build, programs and tests take their packages from the same entries of the build cache.
GORUN      := CGO_ENABLED=0 go run -trimpath
GOTEST     := CGO_ENABLED=0 go test -trimpath -vet=off
CACHE      ?= $(or $(KUBECTL_MSSQL_CACHE),$(or $(XDG_CACHE_HOME),$(HOME)/.cache)/kubectl-mssql)
FUZZ_TIME  ?= 20s
CONTROLLER_GEN := go tool -modfile=tools.mod controller-gen
GOLANGCI_VERSION := v2.15.0
export KUBECTL_MSSQL_CACHE := $(CACHE)

# Only Microsoft's image has license terms, so a command that accepts them is not meant for the simulator.
GOALS_WITH_A_SERVER := $(filter demo smoke contract e2e% bench-%,$(MAKECMDGOALS))
ifneq ($(and $(GOALS_WITH_A_SERVER),$(ACCEPT_EULA),$(if $(strip $(SQLSERVER_IMAGE)),,simulated)),)
$(error ACCEPT_EULA is given without SQLSERVER_IMAGE, so the simulated SQL Server would run. Add SQLSERVER_IMAGE=IMAGE, or leave out ACCEPT_EULA)
endif

##@ Everyday
.PHONY: help
help: ## List the targets
	@awk 'BEGIN {FS = ":.*##"} /^##@/ {printf "\n%s\n", substr($$0, 5)} /^[a-z0-9-]+:.*##/ {printf "  %-14s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

.PHONY: build
build: ## Build bin/kubectl-mssql: plugin, operator and instance manager
	@mkdir -p $(BIN)
	$(GOBUILD) -o $(BIN)/kubectl-mssql ./cmd/kubectl-mssql

ARCHS ?= amd64,arm64
PUSH = --push --build-from . --architectures '$(ARCHS)' --registry "$${REGISTRY:-}" --create-pull-secret "$${PULL_SECRET:-}"
UPGRADE_ARGS = $(filter-out --preflight%,$(ARGS))
# The dry run of upgrade exits with 3 if the namespace has no operator.
.PHONY: deploy
deploy: build ## Install or upgrade the operator from this checkout (REGISTRY=… [PULL_SECRET=…] [ARGS=…]; kind, k3d and minikube need no REGISTRY)
	@status=0; $(BIN)/kubectl-mssql upgrade --dry-run=client $(UPGRADE_ARGS) >/dev/null 2>&1 || status=$$?; \
	  if [ $$status = 3 ]; then $(BIN)/kubectl-mssql install $(PUSH) $(ARGS); else $(BIN)/kubectl-mssql upgrade $(PUSH) $(UPGRADE_ARGS); fi

.PHONY: run
run: build ## Run the controller on this machine in place of the installed one ([ARGS=…]): docs/contributing/trying.md
	@cmd/deploy/run.sh $(BIN)/kubectl-mssql $(ARGS)

.PHONY: deps
deps:
	@tests/scripts/deps.sh

.PHONY: test-deps
test-deps:
	@tests/scripts/deps.sh --browser

.PHONY: directory-deps
directory-deps:
	@tests/scripts/deps.sh --directory

# The local cluster is made of Debian's packages; others bring their own.
.PHONY: cluster-deps
cluster-deps:
	@[ "$${CLUSTER:-local}" != local ] || tests/scripts/deps.sh

SANDBOX = tests/support/sandbox/run.sh '$(LDFLAGS)'
.PHONY: demo
demo: ## The operator and a group of three replicas with backups (CLUSTER=local|kind|current, SQLSERVER_IMAGE=… ACCEPT_EULA=Y): docs/getting-started.md
	@$(SANDBOX) demo up

.PHONY: quick-start
quick-start: ## Run the commands of docs/getting-started.md on a new local demo, and write their output into that page
	$(MAKE) demo-down CLUSTER=local
	tests/demo/quick-start.sh

.PHONY: recording
recording: ## Start a new local demo, record the README's failover on it, and take the picture of the dashboard (needs micromamba and Chromium)
	$(MAKE) demo-down CLUSTER=local
	$(MAKE) demo CLUSTER=local PACE=real
	tests/demo/record.sh

.PHONY: demo-down
demo-down: ## Remove everything that demo made
	@$(SANDBOX) demo down

##@ Tests
.PHONY: test
test: ## Unit, golden and envtest tests, released formats and schedules; needs only Go: docs/contributing/tests.md
	@tests/scripts/quick.sh

.PHONY: test-ci
test-ci: test-deps ## What CI runs after make test, as root: local cluster, browser, and the race detector on a few packages
	@tests/scripts/ci.sh

.PHONY: test-slow
test-slow: test-deps ## What CI has no time for: race detector everywhere, more schedules, stores, Helm, other clients
	@tests/scripts/slow.sh

LONG_SUITES ?= e2e-pairs e2e-nodeloss
.PHONY: test-long
test-long: test-deps ## These three, with the tests that are slow and seldom fail
	@KUBECTL_MSSQL_LONG=1 $(MAKE) --no-print-directory --keep-going --jobs=1 test test-ci test-slow $(LONG_SUITES)

.PHONY: test-release
test-release: ## What a release must pass besides CI, in about four hours, with one table; run it again to resume (ONLY=PATTERN)
	@tests/scripts/all.sh release 100

.PHONY: test-all
test-all: ## Every suite and class, for hours, with one table; run it again to resume (ONLY=PATTERN, SEEDS=1..1000)
	@tests/scripts/all.sh

.PHONY: test-fast
test-fast: ## Unit and golden tests only; no cluster, no network
	CI= KUBEBUILDER_ASSETS= $(GOTEST) -short -shuffle=on -p 4 ./api/... ./cmd/... ./pkg/... ./tests/repo/arch ./tests/repo/docs ./tests/released

.PHONY: fuzz
fuzz: ## Every fuzz target for FUZZ_TIME (20s)
	@tests/scripts/fuzz.sh '$(FUZZ_TIME)'

##@ Simulation
.PHONY: simulate
SEEDS ?= 1..500
simulate: ## Schedules of the whole system in virtual time (CLASS=mixed|ordinary|large|backups|lost-lease|one-fault, SEEDS=1..500, SERVERS=Name=value, TRACE=1, TWICE=1, DIGESTS=file): docs/contributing/simulation.md
	SIM_CLASS='$(CLASS)' SIM_SEEDS='$(SEEDS)' SIM_SERVERS='$(SERVERS)' SIM_TRACE='$(TRACE)' SIM_KEEP='$(KEEP)' SIM_SHRINK='$(SHRINK)' SIM_TWICE='$(TWICE)' SIM_DIGESTS='$(abspath $(DIGESTS))' \
		GOGC=400 $(GOTEST) -count=1 -timeout 24h -v -run '^TestSeeds$$' ./tests/simulation

.PHONY: safety-rules
RULES ?= all
TRIES ?= 200
safety-rules: ## What each safety rule prevents: docs/contributing/safety-rules.md (RULES="R9;R20", TRIES=200)
	SIM_RULES='$(RULES)' SIM_TRIES='$(TRIES)' SIM_FIRST='$(FIRST)' GOGC=400 $(GOTEST) -count=1 -timeout 24h -v -run '^TestRuleRemoval$$' ./tests/simulation
	@! grep -F '*not found* in' docs/contributing/safety-rules.md || { echo "error: no schedule needs these rules; try more with TRIES" >&2; exit 1; }

##@ Real servers and data
.PHONY: test-real-data
test-real-data: ## Backups recorded on real servers, through the import's readers and planner (DIR=FOLDER): docs/contributing/tests.md
	@test -f "$(DIR)/headers.json" || { echo 'DIR="$(DIR)" is not a folder with headers.json. Run make test-real-data DIR=FOLDER; see docs/contributing/tests.md#real-data' >&2; exit 2; }
	KUBECTL_MSSQL_REAL_DATA="$$(CDPATH= cd -P "$(DIR)" && pwd)" $(GOTEST) -count=1 -v -run '^TestRealData$$' ./pkg/instance/restore/imports

.PHONY: contract
contract: ## What is claimed about SQL Server, tried on the simulator or on SQLSERVER_IMAGE (LAB=sim|docker|cluster): docs/contributing/contract.md
	CONTRACT_WRITE=1 CONTRACT_ANSWERS='$(abspath $(BIN))/contract' $(GOTEST) -count=1 -timeout 3h -v -run '^TestContract$$' ./tests/contract

.PHONY: smoke
smoke: ## The whole product, step by step, with one file for a bug report (CLUSTER=kind|current|local, SQLSERVER_IMAGE=… ACCEPT_EULA=Y): docs/reference/tested.md
	@$(SANDBOX) smoke up

.PHONY: smoke-down
smoke-down: ## Remove what a smoke test has left after a failure
	@$(SANDBOX) smoke down

##@ End-to-end suites
.PHONY: e2e
e2e: cluster-deps build image ## End-to-end tests on the local cluster (CLUSTER=local|kind|current)
	KUBECTL_MSSQL_E2E=1 $(GOTEST) -count=1 -timeout 60m -v ./tests/e2e

# The suite NAME is the tests that begin with TestNAME.
SUITES := $(addprefix e2e-,faults changes calm pairs random nodeloss backups daytwo options import see upgrade deploy demo directory features platform exam drift refusals gitops defaults)
.PHONY: $(SUITES)
$(SUITES): SEEDS = 1..12
$(SUITES): export KUBECTL_MSSQL_SEEDS = $(SEEDS)
$(SUITES): export KUBECTL_MSSQL_FOR = $(FOR)
$(SUITES): e2e-%:
	KUBECTL_MSSQL_E2E=1 KUBECTL_MSSQL_SUITE=$* $(GOTEST) -count=1 -timeout 120m $(if $(filter exam drift refusals backups defaults,$*),-parallel 5) -v -run 'Test(?i:$*)$(if $(filter pairs,$*),/)$(PART)' ./tests/e2e $(ARGS)
e2e-faults: deps image ## Faults of processes, pods, nodes, networks and control plane on the local cluster (about 40 minutes)
e2e-changes: cluster-deps build image ## Fence, resize, restart and a move without an operator under a writing client (about twenty minutes; PART=_Logins runs one)
e2e-calm: cluster-deps build image ## Planned operations raise no warning, and hide no killed replica (about ten minutes)
e2e-pairs: deps build image ## Twenty pairs of changes at once under a writing client (PART=ScriptAndCrash runs one)
e2e-random: deps build image ## Random changes, wrong edits and faults under a writing client (about twenty minutes; SEEDS=1..12, FOR=75m, PART=_Seeds)
e2e-exam: cluster-deps build image ## What status says in 25 incidents, and whether its first step ends them (about twenty minutes; PART=/quota runs one, ARGS=-update rewrites the screens)
e2e-drift: cluster-deps build image ## Changes of databases, logins and objects behind the operator's back, judged by an application (about half an hour; PART=/login runs some)
e2e-refusals: cluster-deps build image ## Admission policies, a quota and a deleted ServiceAccount under writing clients (about five minutes; PART=/lease runs one)
e2e-nodeloss: deps image ## Instances leave nodes that are killed, frozen, cut off or deleted, under writing clients (about fifteen minutes)
e2e-backups: cluster-deps image ## Failovers during backups, restores, a restore test, a lost group, the retention and a changed store (about thirty-five minutes; PART=ForYears or PART=InAChangedStore runs one)
e2e-daytwo: cluster-deps image ## Drains, full disks, pod options, upgrades, scaling, lost volumes and rotations under a writing client (about forty minutes; PART=Drain runs one)
e2e-options: cluster-deps image ## Contained groups, server settings, preferred primaries, conditions and translated examples (about twenty minutes; PART=Contained runs one)
e2e-features: cluster-deps image ## Ten pairs of features, such as TDE in a contained group and a standby through a replacement (about six minutes)
e2e-platform: cluster-deps build image ## Deletion protection, hibernation, other and copied volumes, sidecars, long names, NetworkPolicies and another namespace under a writing client, and the Helm chart (about thirty minutes; PART=_Helm runs one)
e2e-gitops: cluster-deps build image ## Rebuilds from Git, their waits, a wrong image and a prune, synced with Flux's library (about twenty minutes; PART=Group runs one)
e2e-defaults: deps build image ## The smallest manifests through a prune, a deleted namespace, a crash, a freeze, a newer version and lost volumes (PART=/instance runs two of the four cases)
e2e-import: cluster-deps image ## Imports from files and stores, cutovers, a standby and first scripts (about twenty minutes; PART=Upload runs one)
e2e-see: test-deps build image ## Metrics, alerts and Grafana's queries in a real Prometheus, and the dashboard in a browser (about fifteen minutes; PART=Prometheus runs one)
e2e-directory: directory-deps image ## Windows logins with tickets of a Samba domain, through failovers, new keytabs and an outage of the directory (about five minutes)
e2e-upgrade: deps image ## From the last release to the present build under writing clients (about fifteen minutes; PART=OfTheSmallest runs the smallest manifests)
e2e-deploy: deps image ## From the README, go install and a .deb to a running group, through a registry that asks for a password (about half an hour; PART=_Deb runs one)
e2e-demo: deps image ## make demo and make smoke with CLUSTER=current, as a user who is not root (about twenty minutes)

REST ?= 10m
.PHONY: e2e-rest
e2e-rest: deps image ## The writes that the API server counts during REST (10m) at rest (fill no disk meanwhile), and a failover while an admission webhook hangs
	KUBECTL_MSSQL_E2E=1 KUBECTL_MSSQL_REST=$(REST) $(GOTEST) -count=1 -timeout 60m -v -run 'TestRest$(PART)' ./tests/e2e

##@ Benchmarks
OUTAGE_RUNS ?= 9
OUTAGE_TURNS ?= 3
OUTAGE_BESIDE ?= 0.8.0
OUTAGE_FROM_REST ?= true
.PHONY: bench-outage
bench-outage: deps image ## What clients notice of each kind of loss, beside a bare FAILOVER and 0.8.0 (PART=Handovers OUTAGE_RUNS=9 OUTAGE_ROWS=…): docs/contributing/benchmarks.md#outages
	KUBECTL_MSSQL_E2E=1 KUBECTL_MSSQL_OUTAGES=$(OUTAGE_RUNS) KUBECTL_MSSQL_OUTAGE_ROWS='$(OUTAGE_ROWS)' KUBECTL_MSSQL_OUTAGE_TURNS=$(OUTAGE_TURNS) \
		KUBECTL_MSSQL_OUTAGE_BESIDE=$(OUTAGE_BESIDE) KUBECTL_MSSQL_OUTAGE_FROM_REST=$(OUTAGE_FROM_REST) \
		$(GOTEST) -count=1 -timeout 6h -v -run '^Test($(or $(PART),Handovers|Outages|RepeatedCrashes))$$' ./tests/e2e

BENCH_MANAGER_FOR ?= 2m
.PHONY: bench-manager
bench-manager: deps image ## What one group at rest costs controllers and instance managers, beside 0.8.0, in about eighteen minutes (BENCH_MANAGER_FOR=2m ROUNDS=2)
	KUBECTL_MSSQL_E2E=1 KUBECTL_MSSQL_BENCH_MANAGER=$(BENCH_MANAGER_FOR) KUBECTL_MSSQL_BENCH_ROUNDS=$(or $(ROUNDS),2) $(GOTEST) -count=1 -timeout 60m -v -run TestManagerCost ./tests/e2e

.PHONY: bench
bench: ## Benchmarks
	$(GOTEST) -run '^$$' -bench . -benchmem ./pkg/... ./tests/mssqlsim/... ./tests/integration/cli | grep -v -e 'no test files'

SCRIPT_MB ?= 500
.PHONY: bench-sql
bench-sql: ## Memory and time of the verb sql for a script of SCRIPT_MB (500), against Microsoft's sqlcmd
	KUBECTL_MSSQL_BENCH_SQL='$(SCRIPT_MB)' $(GOTEST) -count=1 -timeout 30m -v -run TestSQL_ALargeScript ./tests/integration/cli

.PHONY: bench-backup
bench-backup: ## Uploads and downloads against rclone, their memory, the cost of a plan and the overlap in a restore, on SeaweedFS (UPLOAD_MIB=2048, SMALL_MIB=200, DAYS=30, DATABASES=10; PART=Transfer runs one)
	KUBECTL_MSSQL_BENCH_BACKUP=1 BENCH_UPLOAD_MIB='$(UPLOAD_MIB)' BENCH_SMALL_MIB='$(SMALL_MIB)' BENCH_DAYS='$(DAYS)' BENCH_DATABASES='$(DATABASES)' \
		$(GOTEST) -count=1 -timeout 60m -v -run 'TestBackup/$(PART)' ./tests/bench/benchbackup
	$(if $(PART),,KUBECTL_MSSQL_BENCH_BACKUP=1 $(GOTEST) -count=1 -v -run TestMemory ./pkg/instance/backups)

.PHONY: bench-fleet
bench-fleet: build ## What many groups cost the operator, in about an hour (GROUPS=30,100,300 REST=10m WINDOW=1m PARTS=… ROUNDS=9 PROFILE=30s): docs/reference/measurements.md#operator
	@$(GOBUILD) -o $(BIN)/fleet/fleet ./tests/bench/fleet
	@KUBEBUILDER_ASSETS=$${KUBEBUILDER_ASSETS:-$$($(GORUN) ./tests/support/cluster/cmd/cluster assets)} $(BIN)/fleet/fleet --program $(BIN)/kubectl-mssql --out $(BIN)/fleet --rest '$(REST)' --cache '$(CACHE)' $(if $(ROUNDS),--rounds '$(ROUNDS)') \
	  $(if $(GROUPS),--groups '$(GROUPS)') $(if $(WINDOW),--window '$(WINDOW)') $(if $(PARTS),--parts '$(PARTS)') $(if $(PROFILE),--profile '$(PROFILE)') $(ARGS)

##@ Code
.PHONY: generate
generate: ## Deepcopy, CRDs, deploy/install.yaml, dashboards, chart and rbac, reference of the API and the commands
	@rm -rf $(BIN)/crd
	$(CONTROLLER_GEN) object paths=./api/... crd output:crd:dir=$(BIN)/crd
	$(GORUN) ./cmd/generate embedded $(BIN)/crd
	$(GORUN) ./cmd/generate derived

.PHONY: verify
verify: verify-generated ## Fail when a generated file is not up to date, or a link of the documentation leads nowhere
	$(GOTEST) ./tests/repo/docs

.PHONY: verify-generated
verify-generated: generate
	go mod tidy -diff
	@git diff --exit-code -- api pkg/manifests deploy docs && test -z "$$(git ls-files --others --exclude-standard -- api pkg/manifests deploy docs)" || \
	  { git ls-files --others --exclude-standard -- api pkg/manifests deploy docs; echo "run make generate and commit the result"; exit 1; }

.PHONY: apidiff
apidiff: ## Fail when api/v1alpha1 would break a Go program that uses the last release (or BASE=COMMIT)
	@tests/scripts/apidiff.sh $(BASE)

.PHONY: chart-test
chart-test: ## The chart with Helm 3 and 4 from conda-forge (or with KUBECTL_MSSQL_HELM), also on a real API server
	CI=true KUBECTL_MSSQL_LEVEL=slow KUBEBUILDER_ASSETS=$$($(GORUN) ./tests/support/cluster/cmd/cluster assets) $(GOTEST) -count=1 -v ./cmd/generate/chart

.PHONY: golden
golden: ## Rewrite golden files; read the diff
	$(GOTEST) ./cmd/generate/runbook ./pkg/sql/tsql ./pkg/controller/desired ./pkg/controller/status/requests ./pkg/cli/cmd/status ./pkg/cli/cmd/check ./tests/support/cluster -args -update
	$(GOTEST) ./pkg/sql/decide ./tests/mssqlsim/tsql ./pkg/cli/cmd/report/scenario -run 'TestScenarios|TestCaptured|Script' -args -rewrite
	KUBECTL_MSSQL_LEVEL=slow $(GOTEST) ./tests/simulation -run TestSlow_StatusPassesTheExam -args -update
	git diff --stat

.PHONY: lint
lint: lint-scripts $(CACHE)/golangci-lint-$(GOLANGCI_VERSION) ## golangci-lint with the reasons in .golangci.yml, and lint-scripts
	GOFLAGS="$$(go env GOFLAGS) $(LINT_GOFLAGS)" $(CACHE)/golangci-lint-$(GOLANGCI_VERSION) run ./...

.PHONY: lint-shell
lint-shell: ## ShellCheck on every shell script; make test-deps installs it
	git grep -lzE '^#(!.*sh$$| shellcheck shell=)' -- ':!*.go' ':!*.md' ':!*.txtar' | xargs -0 shellcheck

FMT ?= ./...
.PHONY: fmt
fmt: $(CACHE)/golangci-lint-$(GOLANGCI_VERSION) ## Format the Go code as make lint wants it (FMT=./pkg/sql/... for a part)
	$(CACHE)/golangci-lint-$(GOLANGCI_VERSION) fmt $(FMT)
	CGO_ENABLED=0 GOFLAGS="$$(go env GOFLAGS) -trimpath" $(CACHE)/golangci-lint-$(GOLANGCI_VERSION) run --fix --enable-only wsl_v5,importas $(FMT)

$(CACHE)/golangci-lint-$(GOLANGCI_VERSION):
	@mkdir -p $(CACHE)
	GOBIN=$(CACHE)/.gobin go install github.com/golangci/golangci-lint/v2/cmd/golangci-lint@$(GOLANGCI_VERSION)
	mv $(CACHE)/.gobin/golangci-lint $@

# The newest versions that run on the Node.js of Debian 12.
ESLINT_VERSION := 9.39.5
TYPESCRIPT_VERSION := 5.9.3
SCRIPT_TOOLS := $(CACHE)/eslint-$(ESLINT_VERSION)-typescript-$(TYPESCRIPT_VERSION)
.PHONY: lint-scripts
lint-scripts: $(SCRIPT_TOOLS)/complete ## ESLint and TypeScript's check of the dashboard's scripts
	NODE_PATH=$(SCRIPT_TOOLS)/node_modules $(SCRIPT_TOOLS)/node_modules/.bin/eslint --config .ci/eslint.config.cjs --max-warnings 0 'pkg/**/*.js'
	$(SCRIPT_TOOLS)/node_modules/.bin/tsc --project .ci/tsconfig.json

$(SCRIPT_TOOLS)/complete:
	npm install --no-package-lock --no-audit --no-fund --ignore-scripts --prefix $(@D) eslint@$(ESLINT_VERSION) @eslint/js@$(ESLINT_VERSION) typescript@$(TYPESCRIPT_VERSION)
	touch $@

ACTIONLINT_VERSION := v1.7.12
.PHONY: workflows
workflows: $(CACHE)/actionlint-$(ACTIONLINT_VERSION) ## The workflows of .github, as actionlint reads them
	$<

$(CACHE)/actionlint-$(ACTIONLINT_VERSION):
	@mkdir -p $(CACHE)
	GOBIN=$(CACHE)/.gobin go install github.com/rhysd/actionlint/cmd/actionlint@$(ACTIONLINT_VERSION)
	mv $(CACHE)/.gobin/actionlint $@

##@ Images
.PHONY: image
image: ## Image archives of the product and, without SQLSERVER_IMAGE, of the simulated server in bin/
	@tests/scripts/images.sh $(BIN) $(if $(SQLSERVER_IMAGE),product)

.PHONY: clean
clean: ## Remove build output (the cache outside the tree stays)
	rm -rf $(BIN) dist

##@ Release
GORELEASER_VERSION := v2.14.3
GORELEASER := $(CACHE)/goreleaser-$(GORELEASER_VERSION)
# GitHub sets this in a workflow. The name of an image has no upper-case letters.
GITHUB_REPOSITORY ?= kubectl-mssql/kubectl-mssql
RELEASE_OWNER = $(firstword $(subst /, ,$(GITHUB_REPOSITORY)))
RELEASE_IMAGE = ghcr.io/$(shell echo '$(RELEASE_OWNER)' | tr '[:upper:]' '[:lower:]')/kubectl-mssql
RELEASER = CGO_ENABLED=0 VERSION=$(VERSION) RELEASE_OWNER=$(RELEASE_OWNER) RELEASE_NAME=$(notdir $(GITHUB_REPOSITORY)) RELEASE_IMAGE=$(RELEASE_IMAGE) $(GORELEASER)

define IMAGE_AND_CHECKS
$(GORUN) ./tests/mssqlsim/cmd/mkimage oci -amd64 dist/kubectl-mssql_linux_amd64_v1/kubectl-mssql \
  -arm64 dist/kubectl-mssql_linux_arm64_v8.0/kubectl-mssql -o dist/kubectl-mssql_image.oci.tar
$(GORUN) ./tests/repo/release/cmd/verify dist
$(GOTEST) -count=1 -v -run '^TestKrew_' ./tests/repo/release
endef

.PHONY: release-snapshot
release-snapshot: $(GORELEASER) ## Everything that a release has, for all six platforms, in dist/; publishes and signs nothing
	$(RELEASER) release --snapshot --clean --skip=sign,publish
	$(IMAGE_AND_CHECKS)

.PHONY: release-deb
release-deb: $(GORELEASER) ## Only the archive, .deb and .rpm for Linux on this machine's architecture, in dist/
	sed -e 's/goos: \[.*/goos: [linux]/' -e "s/goarch: \[.*/goarch: [$$(go env GOARCH)]/" .goreleaser.yaml | \
	  $(RELEASER) release --config - --snapshot --clean --skip=sign,publish,sbom,homebrew

# The tag is named because a release and its last candidate can be the same commit.
.PHONY: release
release: release-image ## Publish the image, and then the tag vVERSION as a draft; wants GITHUB_TOKEN and cosign
	GORELEASER_CURRENT_TAG=v$(VERSION) $(RELEASER) release --clean

.PHONY: release-image
release-image: release-check ## Build and inspect the tag vVERSION, and publish the operator's image; wants skopeo and a login
	GORELEASER_CURRENT_TAG=v$(VERSION) $(RELEASER) release --clean --skip=sign,publish
	$(IMAGE_AND_CHECKS)
	skopeo copy --all oci-archive:dist/kubectl-mssql_image.oci.tar docker://$(RELEASE_IMAGE):$(VERSION)

.PHONY: release-check
release-check: $(GORELEASER) ## VERSION against the source, and the release's configuration as its tool reads it
	@own=$$(awk -F '"' '/^const release =/ {print $$2}' pkg/version/version.go); [[ '$(VERSION)' =~ ^"$$own"(-[0-9A-Za-z.]+)?$$ ]] || \
	  { echo "error: the tag v$(VERSION) does not match $$own in pkg/version/version.go; tag v$$own or v$$own-rc.1, or change that file" >&2; exit 1; }
	$(RELEASER) check

$(GORELEASER):
	@mkdir -p $(CACHE)
	GOBIN=$(CACHE)/.gobin go install github.com/goreleaser/goreleaser/v2@$(GORELEASER_VERSION)
	mv $(CACHE)/.gobin/goreleaser $@
