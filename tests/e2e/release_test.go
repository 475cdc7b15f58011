package e2e

import (
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/operatorimage"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/programs"
)

// release is one that upgrades begin with.
type release struct{ version, commit string }

var releases = []release{
	{version: "0.1.0", commit: "cc96a91d519e719b808d8bf5eebfb8759f0d67a1"},
	{version: "0.2.0", commit: "bf7aa819ccff47447990df068ab8d3b4a7837b9b"},
	{version: "0.3.0", commit: programs.Commit030},
	{version: "0.4.0", commit: "daf2714c8269835d47bd4cf5b41053154acc0203"},
	{version: "0.5.0", commit: "96332ad4833e18551866f258cbc41d1641e21b57"},
	{version: "0.6.0", commit: "8cb9a988016a6771334bb2fe8927be9832e3d11c"},
	{version: "0.7.0", commit: "10356dd3340da239d42282e1401904768a5d82dc"},
	{version: "0.8.0", commit: "a7524fbd4234eafd506a2164771aaed2876d67c7"},
}

// first reports whether this is release 0.1.0, which has no declared databases and logins, and goes back
// without an uninstall.
func (r release) first() bool { return r == releases[0] }

// backsUp reports whether the release takes backups and has standbys, as all do since 0.3.0.
func (r release) backsUp() bool { return slices.Index(releases, r) >= 2 }

// signsManifests reports whether the release has a key for the manifests of its backups, as all do since 0.5.0.
func (r release) signsManifests() bool { return slices.Index(releases, r) >= 4 }

// refusesWipedVolumes reports whether the release's instance managers refuse to start an instance on a wiped volume, as
// all do since 0.6.0.
func (r release) refusesWipedVolumes() bool { return slices.Index(releases, r) >= 5 }

// release gives the same cluster with the release's plugin in place of the present one, and
// its nodes the release's image.
func (e *env) release(t *testing.T, r release) *env {
	t.Helper()

	binary, err := programs.Release(t.Context(), r.commit, cacheDir())
	if err != nil {
		t.Fatalf("build release %s: %v", r.version, err)
	}

	archive := filepath.Join(t.TempDir(), "release.tar")
	f, err := os.Create(archive)
	if err != nil {
		t.Fatal(err)
	}

	defer f.Close()

	image, err := operatorimage.New(binary, runtime.GOARCH)
	if err != nil {
		t.Fatal(err)
	}

	if err := operatorimage.WriteArchive(f, manifests.Repository+":"+r.version, image); err != nil {
		t.Fatal(err)
	}

	if err := e.cluster.LoadImage(t.Context(), archive); err != nil {
		t.Fatal(err)
	}

	old := *e
	old.bin = filepath.Dir(binary)

	return &old
}
