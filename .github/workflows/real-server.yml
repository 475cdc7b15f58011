# The project against Microsoft's servers, once their license is accepted: every night if the repository has the variable
# ACCEPT_EULA=Y, and on demand. docs/contributing/contract.md says what runs and what it leaves.
name: real server
on:
  schedule: [{cron: "17 2 * * *"}]
  workflow_dispatch:
    inputs:
      image:
        description: An image of SQL Server to try alone, such as mcr.microsoft.com/mssql/server:2022-latest
        required: false
      accept-eula:
        description: I accept Microsoft's license terms for SQL Server (https://go.microsoft.com/fwlink/?LinkId=746388)
        type: boolean
        default: false
permissions: {contents: read}
jobs:
  images:
    if: ${{ github.event_name != 'schedule' || vars.ACCEPT_EULA == 'Y' }}
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs: {images: "${{ steps.choose.outputs.images }}"}
    steps:
    - id: choose
      env:
        IMAGE: ${{ inputs.image }}
        ACCEPTED: ${{ inputs.accept-eula || vars.ACCEPT_EULA == 'Y' }}
      run: |
        if [ "$ACCEPTED" != true ]; then
          echo "::error::Microsoft's license terms are not accepted. Tick the box when you start the workflow, or set the repository variable ACCEPT_EULA to Y."
          exit 1
        fi
        images='["mcr.microsoft.com/mssql/server:2019-latest", "mcr.microsoft.com/mssql/server:2022-latest", "mcr.microsoft.com/mssql/server:2025-latest"]'
        [ -z "$IMAGE" ] || images=$(jq -cn '[env.IMAGE]')
        echo "images=$images" >>"$GITHUB_OUTPUT"
  make:
    needs: images
    name: ${{ matrix.target }} on ${{ matrix.image }}
    runs-on: ${{ vars.RUNNER || 'ubuntu-24.04' }}
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        image: ${{ fromJSON(needs.images.outputs.images) }}
        target: [contract, smoke, e2e, e2e-backups, e2e-changes, e2e-daytwo, e2e-import, e2e-options]
        include:
        - target: contract
          results: |
            bin/contract
            tests/contract/results
            tests/mssqlsim/readings/*.json
        - {target: smoke, minutes: 90, results: bin/smoke/smoke-report.tar.gz}
    env:
      SQLSERVER_IMAGE: ${{ matrix.image }}
      ACCEPT_EULA: "Y"
    steps:
    - id: name
      run: echo "tag=${SQLSERVER_IMAGE##*[:/]}" >>"$GITHUB_OUTPUT"
    - uses: actions/checkout@v6
    - uses: ./.github/actions/setup
    - name: Check the memory
      if: ${{ matrix.target != 'contract' }}
      run: |
        if [ "$(awk '/^MemTotal/ {print $2}' /proc/meminfo)" -lt 15000000 ]; then
          echo "::warning::This runner has less than 16 GB of memory, so servers may be killed. Set the repository variable RUNNER to the label of a larger one."
        fi
    - run: make ${{ matrix.target }} CLUSTER=kind
      timeout-minutes: ${{ matrix.minutes || 210 }} # later than the tests' own limits, and in time for the upload
    - uses: actions/upload-artifact@v7
      if: ${{ always() }}
      with:
        name: ${{ matrix.target }}-${{ steps.name.outputs.tag }}
        path: ${{ matrix.results || 'bin/e2e-reports' }}
        if-no-files-found: ignore
    - run: make smoke-down CLUSTER=kind
      if: ${{ failure() && matrix.target == 'smoke' }}
