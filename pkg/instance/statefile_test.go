//go:build linux

package instance

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
)

func TestMemory_OutlivesARun(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	m, err := openMemory(dir, "uid-1")
	if err != nil {
		t.Fatal(err)
	}
	want, err := m.update(func(p *persisted) {
		p.Authority.Epoch, p.Authority.Rule = 7, 3
		p.Authority.Seal = &lease.Seal{AGUID: "uid-1", Epoch: 8, Version: "100"}
		p.Fenced = &v1alpha1.FencedReplica{Replica: "ag1-0", By: "dba"}
		p.Runs = 4
	})
	if err != nil {
		t.Fatal(err)
	}
	// A crash in the middle of a later write leaves a temporary file, and nothing else.
	write(t, filepath.Join(dir, ".new-123"), `{"authority":{"epoch":9`)
	again, err := openMemory(dir, "uid-1")
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, again.get()); diff != "" {
		t.Error(diff)
	}
}

func TestMemory_OfAnotherResourceIsForgotten(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	m, err := openMemory(dir, "uid-1")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := m.update(func(p *persisted) {
		p.Authority.Epoch, p.Runs = 7, 4
		p.Fenced = &v1alpha1.FencedReplica{Replica: "ag1-0"}
	}); err != nil {
		t.Fatal(err)
	}
	other, err := openMemory(dir, "uid-2")
	if err != nil {
		t.Fatal(err)
	}
	want := persisted{Authority: lease.Persisted{AGUID: "uid-2"}, Runs: 4}
	if diff := cmp.Diff(want, other.get()); diff != "" {
		t.Error(diff)
	}
}

func TestMemory_ThatIsDamagedProvesNothing(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	path := filepath.Join(dir, memoryName)
	write(t, path, "TAPE\x00\x00\x03\x00") // as a backup begins
	m, err := openMemory(dir, "uid-1")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := m.update(func(p *persisted) { p.Runs++ }); err != nil {
		t.Fatal(err)
	}
	again, err := openMemory(dir, "uid-1")
	if err != nil || !again.get().Authority.Damaged {
		t.Errorf("the next run knows nothing of it: %+v, %v", again.get(), err)
	}
	if b, err := os.ReadFile(m.damaged); err != nil || !strings.HasPrefix(string(b), "TAPE") {
		t.Errorf("the damaged file is gone: %v", err)
	}
}

// Whatever is changed, members of later releases stay, about the volume and about what the
// file still holds; what they say of another resource goes with it.
func TestMemory_KeepsWhatLaterReleasesRemember(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	path := filepath.Join(dir, memoryName)
	write(t, path, `{
  "authority": {"agUID": "uid-1", "epoch": 7, "rule": 3, "holder": {"podUID": "p", "nonce": "n", "later": 1}, "swaps": 4,
    "seal": {"agUID": "uid-1", "epoch": 8, "version": "100", "later": 2}, "later": 3},
  "fenced": {"replica": "ag1-0", "by": "dba", "later": 4}, "runs": 4, "later": 5
}`)
	steps := []struct {
		uid    string
		change func(*persisted)
		left   []string
	}{
		{"uid-1", func(p *persisted) { p.Runs++ }, []string{"1", "2", "3", "4", "5"}},
		{"uid-1", func(p *persisted) {
			p.Authority.Swaps, p.Authority.Seal = 5, &lease.Seal{AGUID: "uid-1", Epoch: 8, Version: "101"}
		}, []string{"1", "2", "3", "4", "5"}},
		{"uid-1", func(p *persisted) { p.Authority.Seal, p.Authority.Holder = nil, ag.Run{PodUID: "p", Nonce: "m"} }, []string{"3", "4", "5"}},
		{"uid-1", func(p *persisted) { p.Fenced = nil }, []string{"3", "5"}},
		{"uid-2", func(p *persisted) { p.Runs++ }, []string{"5"}},
	}
	for i, step := range steps {
		m, err := openMemory(dir, step.uid)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := m.update(step.change); err != nil {
			t.Fatal(err)
		}
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		for _, n := range []string{"1", "2", "3", "4", "5"} {
			if got, want := strings.Contains(string(text), `"later": `+n), slices.Contains(step.left, n); got != want {
				t.Errorf("step %d: member %s is there: %t, want %t\n%s", i, n, got, want, text)
			}
		}
	}
}
