name: setup
description: Prepare a runner after the checkout
inputs:
  local-cluster:
    description: Whether the job runs tests on the local cluster
    default: "false"
runs:
  using: composite
  steps:
  - name: Free disk space # GitHub promises only 14 GB
    if: ${{ runner.environment == 'github-hosted' && runner.os == 'Linux' }}
    shell: bash
    run: |
      sudo rm -rf /usr/local/lib/android /usr/share/dotnet /usr/share/swift /usr/local/.ghcup /opt/hostedtoolcache/CodeQL
      df -h .
  - id: go # without the patch version, which setup-go would take literally
    shell: bash
    run: sed -nE 's/^go ([0-9]+\.[0-9]+).*/version=\1/p' go.mod >>"$GITHUB_OUTPUT"
  - uses: actions/setup-go@v6
    with: {go-version: "${{ steps.go.outputs.version }}", check-latest: true}
  - uses: mamba-org/setup-micromamba@v3 # the tests get Helm, sqlcmd and other programs from conda-forge
    if: ${{ inputs.local-cluster == 'true' }}
    with: {init-shell: none}
  - name: Let the nodes reach each other # Docker sets the policy of this chain to DROP
    if: ${{ inputs.local-cluster == 'true' && runner.environment == 'github-hosted' }}
    shell: bash
    run: sudo iptables --insert FORWARD --source 10.192.0.0/10 --destination 10.192.0.0/10 --jump ACCEPT
