# The long tests on the simulator, every night and on demand, each in its own job. As root: the local cluster needs it.
name: nightly
on:
  schedule: [{cron: "47 1 * * *"}]
  workflow_dispatch:
permissions: {contents: read}
jobs:
  make:
    runs-on: ${{ vars.RUNNER || 'ubuntu-24.04' }}
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        target:
        - test-long
        - safety-rules
        - e2e-backups
        - e2e-calm
        - e2e-changes
        - e2e-daytwo
        - e2e-defaults
        - e2e-demo
        - e2e-deploy
        - e2e-directory
        - e2e-drift
        - e2e-faults
        - e2e-exam
        - e2e-features
        - e2e-gitops
        - e2e-import
        - e2e-nodeloss
        - e2e-options
        - e2e-platform
        - e2e-pairs
        - e2e-random
        - e2e-refusals
        - e2e-rest
        - e2e-see
        - e2e-upgrade
    steps:
    - uses: actions/checkout@v6
      with: {fetch-depth: 0} # the upgrade tests build earlier releases
    - uses: ./.github/actions/setup
      with: {local-cluster: true}
    - run: sudo --preserve-env env "PATH=$PATH" go run ./tests/support/isolate/cmd/trap make ${{ matrix.target }}
    - run: sudo mkdir -p bin && sudo chown -R "$USER" bin
      if: ${{ failure() }}
    - uses: actions/upload-artifact@v7
      if: ${{ failure() }}
      with: {name: "${{ matrix.target }}", path: bin/e2e-reports, if-no-files-found: ignore}
