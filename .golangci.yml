version: "2"
run:
  timeout: 80m # in .ci/run it gets only the processor time that the tests leave
linters:
  default: none
  enable:
    # Correctness
    - errcheck        # an ignored error is a lost fact
    - govet           # the compiler's own second look
    - staticcheck     # dead code, wrong API use
    - errorlint       # errors are compared through wrapping
    - nilerr          # no "return nil" after an error
    - bodyclose       # HTTP bodies leak connections
    - noctx           # every call has a deadline
    - sqlclosecheck   # rows and statements are closed
    - rowserrcheck    # an aborted result set is an error
    - durationcheck   # no duration times duration
    - exhaustive      # every switch over an enum names every value
    - makezero        # no append to a slice of zeroes
    # Architecture
    - depguard        # who may import whom
    - forbidigo       # no clock in the pure core, no printing in libraries, no exit outside main
    # Style
    - misspell        # one spelling
    - unconvert       # no conversion to the same type
    - nolintlint      # an exception is specific and explained
    - usetesting      # t.TempDir, t.Context
    - importas        # one name for each package
    - wsl_v5          # blank lines between the paragraphs of a function
  settings:
    importas:
      alias:
        - pkg: github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1
          alias: ""
        - pkg: github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/server
          alias: simserver
        - pkg: github.com/microsoft/go-mssqldb
          alias: driver
        - pkg: k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1
          alias: apiextensionsv1
        - pkg: k8s.io/apimachinery/pkg/api/errors
          alias: apierrors
        - pkg: k8s.io/utils/clock/testing
          alias: clocktesting
    # Only blocks and exits are set apart. Where other paragraphs end is left to the writer.
    wsl_v5:
      default: none
      enable: [after-block, branch, for, if, label, leading-whitespace, range, return, select, switch, trailing-whitespace, type-switch]
      allow-whole-block: true
      cuddle-max-statements: 2
    staticcheck:
      checks: ["all", "-ST1000", "-ST1003", "-ST1008", "-ST1016", "-ST1020", "-ST1021", "-ST1022", "-QF*"]
    exhaustive:
      default-signifies-exhaustive: true
    errcheck:
      exclude-functions:
        - fmt.Fprint
        - fmt.Fprintf
        - fmt.Fprintln
        - (io.Closer).Close
    nolintlint:
      require-explanation: true
      require-specific: true
    forbidigo:
      analyze-types: true
      forbid:
        - pattern: ^time\.(Now|Since|Until|Sleep|After|Tick)$
          msg: time is a parameter or an injected clock
        - pattern: ^fmt\.Print.*$
          msg: write to the injected streams
        - pattern: ^os\.Exit$
          msg: only main exits
    depguard:
      rules:
        vocabulary:
          files: ["**/pkg/sql/ag/*.go", "!$test"]
          allow: [$gostd, github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice, github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize, github.com/kubectl-mssql/kubectl-mssql/pkg/backup$]
        pure:
          files: ["**/pkg/sql/repair/*.go", "**/pkg/sql/rotation/*.go", "**/pkg/sql/lease/*.go", "**/pkg/sql/tsql/*.go", "**/pkg/sql/objectsync/*.go", "!$test"]
          allow: [$gostd, github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice, github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize, github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag]
        decision:
          files: ["**/pkg/sql/decide/*.go", "!$test"]
          allow: [$gostd, github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice, github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize, github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag, github.com/kubectl-mssql/kubectl-mssql/pkg/sql/repair, github.com/kubectl-mssql/kubectl-mssql/pkg/sql/scaling]
        choices:
          files: ["**/pkg/controller/status/events/*.go", "**/pkg/controller/policy/ignoredsettings/*.go", "**/pkg/controller/policy/readers/*.go", "**/pkg/controller/scope/*.go", "**/pkg/controller/status/*.go", "**/pkg/controller/policy/workload/*.go", "!$test"]
          deny:
            - pkg: k8s.io/client-go
              desc: the reconcilers read and write objects
            - pkg: sigs.k8s.io/controller-runtime
              desc: the reconcilers read and write objects
        driver:
          files: ["**/pkg/**", "!**/pkg/sql/mssql/**", "!$test"]
          deny:
            - pkg: github.com/microsoft/go-mssqldb
              desc: only pkg/sql/mssql imports the driver
        cli:
          files: ["**/pkg/cli/**"]
          deny:
            - pkg: github.com/kubectl-mssql/kubectl-mssql/pkg/controller
              desc: the plugin never imports the operator
        controller:
          files: ["**/pkg/controller/**"]
          deny:
            - pkg: github.com/kubectl-mssql/kubectl-mssql/pkg/cli
              desc: the operator never imports the plugin
        product:
          files: ["**/pkg/**", "**/cmd/**", "**/api/**", "!$test", "!**/tests/**"]
          deny:
            - pkg: github.com/kubectl-mssql/kubectl-mssql/tests
              desc: nothing outside tests imports a test double
  exclusions:
    rules:
      - path: (_test\.go|^tests/|^cmd/[^/]+/main\.go|^pkg/cli/clitest/)
        linters: [forbidigo, noctx]
      # The deadlines of sockets go by the real clock.
      - path: ^pkg/managerapi/(conn|kept)\.go
        linters: [forbidigo]
      # So do the timers of work queues.
      - path: ^pkg/controller/infra/queues/
        linters: [forbidigo]
      # Grafana before version 12 reads only the first schema of dashboards.
      - path: ^cmd/generate/grafana/
        linters: [staticcheck]
        text: SA1019.*dashboardv2
      # The fake API server speaks in the real one's words.
      - path: ^pkg/cli/clitest/
        linters: [staticcheck]
        text: ST1005
      # A test that waits for the end of a goroutine has seen its error elsewhere.
      - path: _test\.go
        linters: [errcheck]
        text: Error return value is not checked
      # Test programs close what they read, and end: nothing hangs on the answer.
      - path: (^tests/|_test\.go|^pkg/cli/clitest/)
        linters: [errcheck]
        text: (Close|os\.Remove(All)?)` is not checked
      # The simulated server's parser and types name the cases that differ; the rest falls through by design.
      - path: ^tests/(mssqlsim|simulation)/
        linters: [exhaustive]
      # A fixed header is made first, its tail is appended: that is the wire's layout.
      - path: ^tests/mssqlsim/tds/parse_test\.go
        linters: [makezero]
      # T-SQL functions answer NULL where their argument names nothing: the error is the answer.
      - path: ^tests/mssqlsim/tsql/funcs
        linters: [nilerr]
formatters:
  enable: [gofumpt, golines]
  settings:
    gofumpt:
      module-path: github.com/kubectl-mssql/kubectl-mssql
    golines:
      max-len: 120
      tab-len: 4
      reformat-tags: false
