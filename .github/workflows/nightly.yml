# All tests, also those that are slow and seldom fail, every night and on demand. As root: the local cluster needs it.
name: nightly
on:
  schedule: [{cron: "47 1 * * *"}]
  workflow_dispatch:
permissions: {contents: read}
jobs:
  test-long:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    steps:
    - uses: actions/checkout@v4
      with: {fetch-depth: 0} # the upgrade tests build earlier releases
    - uses: actions/setup-go@v5
      with: {go-version-file: go.mod}
    - uses: mamba-org/setup-micromamba@v2 # the tests get Helm, sqlcmd and other programs from conda-forge
      with: {init-shell: none}
    - run: sudo --preserve-env env "PATH=$PATH" go run ./tests/isolate/cmd/trap make test-long
