//go:build linux

package volume

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
)

// onFullVolume is what the file system says to a new file, or to more text in one.
func onFullVolume(path string, _ []byte, _ fs.FileMode) error {
	return &fs.PathError{Op: "write", Path: path, Err: syscall.ENOSPC}
}

func TestReplaceFile_OnAFullVolume(t *testing.T) {
	t.Parallel()

	for name, tt := range map[string]struct {
		old, content string
		mode         fs.FileMode
		taken        bool
	}{
		"a longer text":                    {old: "old", content: "a longer text", mode: 0o600, taken: true},
		"a shorter text":                   {old: "the text of before", content: "new", mode: 0o640, taken: true},
		"the renewed key of a certificate": {old: "key", content: "new key", mode: 0o400, taken: true},
		"more than the file's block holds": {
			old:     "old",
			content: string(make([]byte, oneBlock+1)),
			mode:    0o600,
			taken:   false,
		},
		"a file that does not exist": {old: "", content: "new", mode: 0o600, taken: false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			path := filepath.Join(t.TempDir(), "file")
			if tt.old != "" {
				if err := ReplaceFile(path, []byte(tt.old), tt.mode); err != nil {
					t.Fatal(err)
				}
			}

			err := writeFile(path, []byte(tt.content), tt.mode, onFullVolume)
			if !tt.taken {
				if !isVolumeFull(err) {
					t.Errorf("got %v, want the reason", err)
				}

				tt.content = tt.old
			} else if err != nil {
				t.Fatal(err)
			}

			got, err := os.ReadFile(path)

			if tt.old == "" {
				return
			}

			if err != nil || !bytes.Equal(got, []byte(tt.content)) {
				t.Errorf("the file holds %q, %v", got, err)
			}

			if info, err := os.Stat(path); err != nil || info.Mode().Perm() != tt.mode {
				t.Errorf("the file has mode %v, %v", info.Mode(), err)
			}
		})
	}
}

// A volume that is mounted with fsGroup may get other modes: that alone must take no room.
func TestReplaceFile_AnotherModeTakesNoRoom(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "tls.crt")
	write(t, path, "certificate")

	written := func(string, []byte, fs.FileMode) error { t.Error("it was written again"); return nil }
	if err := writeFile(path, []byte("certificate"), 0o400, written); err != nil {
		t.Fatal(err)
	}

	if info, err := os.Stat(path); err != nil || info.Mode().Perm() != 0o400 {
		t.Errorf("the file has mode %v, %v", info.Mode(), err)
	}
}

// The replicas of a group hold the same databases, so that their volumes are full together. A candidate
// whose seal cannot be stored is not promoted, not even the last primary itself.
func TestMemory_OnAFullVolumeTakesASeal(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	m, err := OpenState(dir, "uid")
	if err != nil {
		t.Fatal(err)
	}

	if _, err := m.Update(func(p *State) { p.Runs++ }); err != nil {
		t.Fatal(err)
	}

	m.write = func(path string, text []byte) error { return writeFile(path, text, 0o600, onFullVolume) }
	if _, err := m.Update(func(p *State) {
		p.Authority.Epoch = 6
		p.Authority.Seal = &lease.Seal{AGUID: "uid", Epoch: 7, Version: "100"}
	}); err != nil {
		t.Fatal(err)
	}

	again, err := OpenState(dir, "uid")
	if err != nil {
		t.Fatal(err)
	}

	state := again.Get()
	if again.Damaged != "" {
		t.Errorf("the file was found damaged: %s", again.Damaged)
	}

	if state.Authority.Seal == nil {
		t.Fatalf("no seal on the disk: %+v", state)
	}

	if state.Authority.Seal.Epoch != 7 {
		t.Errorf("the seal has the epoch %d, want 7", state.Authority.Seal.Epoch)
	}

	if state.Runs != 1 {
		t.Errorf("%d runs on the disk, want 1", state.Runs)
	}
}
