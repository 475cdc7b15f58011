package krew

import (
	"fmt"
	"strings"
	"testing"
)

func manifest() string {
	var b strings.Builder
	b.WriteString(`apiVersion: krew.googlecontainertools.github.com/v1alpha2
kind: Plugin
metadata: {name: mssql}
spec:
  version: v0.1.0
  homepage: https://example.com
  shortDescription: Run SQL Server availability groups
  description: Text.
  platforms:
`)

	for _, os := range []string{"linux", "darwin", "windows"} {
		for _, arch := range []string{"amd64", "arm64"} {
			end := "tar.gz"
			bin := "kubectl-mssql"
			if os == "windows" {
				end = "zip"
				bin = "kubectl-mssql.exe"
			}

			fmt.Fprintf(&b,
				"  - selector: {matchLabels: {os: %s, arch: %s}}\n    uri: https://example.com/%s_%s.%s\n"+
					"    sha256: %s\n    bin: %s\n",
				os, arch, os, arch, end, strings.Repeat("0a", 32), bin)
		}
	}

	return b.String()
}

func TestCheck_AcceptsAGoodManifest(t *testing.T) {
	t.Parallel()

	m, err := Check("plugins/mssql.yaml", []byte(manifest()))
	if err != nil || len(m.Spec.Platforms) != 6 {
		t.Errorf("%d platforms, %v", len(m.Spec.Platforms), err)
	}
}

func TestCheck_NamesWhatIsWrong(t *testing.T) {
	t.Parallel()

	for name, tc := range map[string]struct{ file, old, new, want string }{
		"another file name": {file: "other.yaml", old: "", new: "", want: "the file is other.yaml"},
		"a name with a dot": {
			file: "ms.sql.yaml",
			old:  "name: mssql",
			new:  "name: ms.sql",
			want: "not allowed",
		},
		"a device of Windows":    {file: "aux.yaml", old: "name: mssql", new: "name: aux", want: "not allowed"},
		"a name in upper case":   {file: "MSSQL.yaml", old: "name: mssql", new: "name: MSSQL", want: "not allowed"},
		"a version without v":    {file: "mssql.yaml", old: "v0.1.0", new: "0.1.0", want: "not semantic"},
		"a version that is none": {file: "mssql.yaml", old: "v0.1.0", new: "vnext", want: "not semantic"},
		"a short text of two lines": {
			file: "mssql.yaml",
			old:  "shortDescription: Run",
			new:  "shortDescription: |\n    a\n    b\n  caveats: Run",
			want: "one line",
		},
		"a foreign key": {
			file: "mssql.yaml",
			old:  "os: linux, arch: amd64",
			new:  "os: linux, libc: musl",
			want: `key "libc"`,
		},
		"an unsupported pair": {
			file: "mssql.yaml",
			old:  "arch: amd64",
			new:  "arch: s390x",
			want: "matches no supported pair",
		},
		"a pair twice": {
			file: "mssql.yaml",
			old:  "os: darwin, arch: arm64",
			new:  "os: darwin",
			want: "darwin/amd64 matches 2",
		},
		"a bare binary": {
			file: "mssql.yaml",
			old:  "linux_amd64.tar.gz",
			new:  "linux_amd64",
			want: "neither .tar.gz nor .zip",
		},
		"a checksum in upper case": {file: "mssql.yaml", old: "0a0a0a0a0a", new: "0A0A0A0A0A", want: "no sha256"},
		"Windows without exe": {
			file: "mssql.yaml",
			old:  "kubectl-mssql.exe",
			new:  "kubectl-mssql",
			want: "on windows",
		},
		"an empty list of files": {
			file: "mssql.yaml",
			old:  "bin: kubectl-mssql\n",
			new:  "bin: kubectl-mssql\n    files: []\n",
			want: "files is given and empty",
		},
		"a field that krew does not": {file: "mssql.yaml", old: "homepage:", new: "homepages:", want: "unknown field"},
	} {
		text := strings.Replace(manifest(), tc.old, tc.new, 1)
		if _, err := Check(tc.file, []byte(text)); err == nil || !strings.Contains(err.Error(), tc.want) {
			t.Errorf("%s: %v, want %q", name, err, tc.want)
		}
	}
}
