# Releases. `make release-snapshot` builds all of it on this machine and publishes nothing.
# The Makefile sets the variables. The manual, the chart, install.yaml and the plugin must all name the same image.
version: 2
project_name: kubectl-mssql

before:
  hooks:
  - go run -trimpath -ldflags
    "-X github.com/kubectl-mssql/kubectl-mssql/pkg/version.version={{ .Version }}
    -X github.com/kubectl-mssql/kubectl-mssql/pkg/manifests.Repository={{ .Env.RELEASE_IMAGE }}"
    ./cmd/generate man bin/release/man {{ .Version }} {{ .CommitDate }}
  - go run -trimpath ./cmd/generate completions bin/release/completions
  - go run -trimpath -ldflags
    "-X github.com/kubectl-mssql/kubectl-mssql/pkg/version.version={{ .Version }}
    -X github.com/kubectl-mssql/kubectl-mssql/pkg/manifests.Repository={{ .Env.RELEASE_IMAGE }}"
    ./cmd/generate package bin/release/manifests

builds:
- id: kubectl-mssql
  main: ./cmd/kubectl-mssql
  binary: kubectl-mssql
  env: [CGO_ENABLED=0]
  flags: [-trimpath]
  gcflags: [github.com/kubectl-mssql/kubectl-mssql/pkg/c...=-l]
  ldflags:
  - -s -w -funcalign=4
    -X github.com/kubectl-mssql/kubectl-mssql/pkg/version.version={{ .Version }}
    -X github.com/kubectl-mssql/kubectl-mssql/pkg/version.commit={{ .ShortCommit }}
    -X github.com/kubectl-mssql/kubectl-mssql/pkg/version.date={{ .CommitDate }}
    -X github.com/kubectl-mssql/kubectl-mssql/pkg/version.published={{ not .IsSnapshot }}
    -X github.com/kubectl-mssql/kubectl-mssql/pkg/manifests.Repository={{ .Env.RELEASE_IMAGE }}
  mod_timestamp: "{{ .CommitTimestamp }}" # the same bytes from the same commit
  goos: [linux, darwin, windows]
  goarch: [amd64, arm64]

archives:
- id: archive
  ids: [kubectl-mssql]
  # Names without surprises: install scripts, aqua and mise build them from version, system and architecture.
  name_template: "kubectl-mssql_{{ .Version }}_{{ .Os }}_{{ .Arch }}"
  formats: [tar.gz]
  format_overrides:
  - goos: windows
    formats: [zip]
  builds_info: {mtime: "{{ .CommitDate }}"}
  files:
  - {src: LICENSE, info: {mtime: "{{ .CommitDate }}"}} # krew demands it
  - {src: README.md, info: {mtime: "{{ .CommitDate }}"}}
  - {src: bin/release/man/*, dst: man, strip_parent: true, info: {mtime: "{{ .CommitDate }}"}}
  - {src: bin/release/completions/*, dst: completions, strip_parent: true, info: {mtime: "{{ .CommitDate }}"}}
  - {src: completions/kubectl_complete-mssql, dst: completions, strip_parent: true, info: {mtime: "{{ .CommitDate }}"}}

checksum:
  name_template: checksums.txt
  algorithm: sha256
  extra_files:
  - {glob: bin/release/manifests/install.yaml}
  - {glob: bin/release/manifests/*.tgz}

sboms:
- id: binaries
  artifacts: binary
  documents: ["{{ .ProjectName }}_{{ .Version }}_{{ .Os }}_{{ .Arch }}.cdx.json"]
  cmd: go # runs beside the artifacts, in dist
  args: [tool, -modfile=../tools.mod, cyclonedx-gomod, bin, -json, -output, "$document", "$artifact"]

# Keyless; snapshots skip it.
signs:
- cmd: cosign
  artifacts: checksum
  signature: "${artifact}.sigstore.json"
  args: [sign-blob, "--bundle=${signature}", "${artifact}", --yes]

nfpms:
- id: packages
  ids: [kubectl-mssql]
  package_name: kubectl-mssql
  file_name_template: "kubectl-mssql_{{ .Version }}_{{ .Os }}_{{ .Arch }}"
  vendor: kubectl-mssql
  maintainer: The kubectl-mssql authors <maintainers@kubectl-mssql.io>
  homepage: https://github.com/kubectl-mssql/kubectl-mssql
  description: |-
    SQL Server availability groups and instances in Kubernetes
    A kubectl plugin that installs an operator, creates, watches and moves
    SQL Server availability groups.
  license: Apache-2.0
  section: database
  formats: [deb, rpm]
  bindir: /usr/bin
  mtime: "{{ .CommitDate }}"
  recommends: [kubectl]
  contents:
  # kubectl runs this name to complete `kubectl mssql …`.
  - {src: kubectl-mssql, dst: /usr/bin/kubectl_complete-mssql, type: symlink}
  - {src: LICENSE, dst: /usr/share/doc/kubectl-mssql/copyright, file_info: {mode: 0o644}}
  - {src: bin/release/man/*.1, dst: /usr/share/man/man1/, file_info: {mode: 0o644}}
  - {src: bin/release/completions/kubectl-mssql.bash, dst: /usr/share/bash-completion/completions/kubectl-mssql, file_info: {mode: 0o644}}
  - {src: bin/release/completions/kubectl-mssql.fish, dst: /usr/share/fish/vendor_completions.d/kubectl-mssql.fish, file_info: {mode: 0o644}}
  - {src: bin/release/completions/_kubectl-mssql, dst: /usr/share/zsh/vendor-completions/_kubectl-mssql, packager: deb, file_info: {mode: 0o644}}
  - {src: bin/release/completions/_kubectl-mssql, dst: /usr/share/zsh/site-functions/_kubectl-mssql, packager: rpm, file_info: {mode: 0o644}}

homebrew_casks:
- name: kubectl-mssql
  ids: [archive]
  binaries: [kubectl-mssql]
  homepage: https://github.com/kubectl-mssql/kubectl-mssql
  description: SQL Server availability groups and instances in Kubernetes
  license: Apache-2.0
  manpages: [man/kubectl-mssql.1]
  completions:
    bash: completions/kubectl-mssql.bash
    zsh: completions/_kubectl-mssql
    fish: completions/kubectl-mssql.fish
  # kubectl runs this name to complete `kubectl mssql …`.
  custom_block: |
    binary "kubectl-mssql", target: "kubectl_complete-mssql"
  caveats: |
    The program is not notarized. To let macOS run it: xattr -d com.apple.quarantine $(which kubectl-mssql)
  repository: {owner: "{{ .Env.RELEASE_OWNER }}", name: homebrew-tap}
  skip_upload: true # nobody can download a draft's files; the workflow homebrew copies the cask later

krews:
- name: mssql
  ids: [archive]
  homepage: https://github.com/kubectl-mssql/kubectl-mssql
  short_description: Run SQL Server availability groups
  description: |
    Installs an operator for SQL Server on Linux, creates availability groups and
    standalone instances, shows what they are doing and why, and moves a primary
    without losing a commit.
  caveats: |
    For completion of names and flags run once: kubectl mssql completion kubectl --install
  repository: {owner: "{{ .Env.RELEASE_OWNER }}", name: krew-index}
  skip_upload: true # the index takes pull requests

changelog:
  use: git
  sort: asc
  filters:
    exclude: ["^docs", "^test", "^style", "^refactor"]

snapshot:
  version_template: "{{ .Env.VERSION }}-snapshot.{{ .ShortCommit }}"

release:
  github: {owner: "{{ .Env.RELEASE_OWNER }}", name: "{{ .Env.RELEASE_NAME }}"}
  draft: true
  replace_existing_draft: true
  prerelease: auto
  extra_files:
  - {glob: bin/release/manifests/install.yaml}
  - {glob: bin/release/manifests/*.tgz}
  - {glob: dist/homebrew/Casks/kubectl-mssql.rb}
  - {glob: dist/krew/mssql.yaml} # for kubectl krew install --manifest
