package download_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/download"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
)

var noon = time.Date(2026, 12, 17, 12, 0, 0, 0, time.UTC)

// newDownload returns the download of a full backup and a log, and a store with their files.
func newDownload(database string) (*download.Download, *storetest.Memory) {
	memory := storetest.New()
	planned := &download.Download{Request: download.Request{Archive: "demo-k3v9x2", Database: database}}
	planned.Plan.Until = noon

	for _, kind := range []chain.Kind{chain.Full, chain.Log} {
		content := []byte("TAPE" + string(kind))
		file := chain.File{
			Key:    "data/" + string(kind),
			Bytes:  int64(len(content)),
			SHA256: fmt.Sprintf("%x", sha256.Sum256(content)),
		}
		memory.Poke("demo-k3v9x2/"+file.Key, content)
		planned.Plan.Steps = append(planned.Plan.Steps, chain.Step{
			Set: chain.Set{Kind: kind, Files: []chain.File{file}},
		})
	}

	return planned, memory
}

func fetch(t *testing.T, path string, from store.Store, planned *download.Download) error {
	t.Helper()

	folder, err := download.OpenFolder(path)
	if err != nil {
		return err
	}

	return folder.Fetch(t.Context(), from, planned, nil)
}

func must(t *testing.T, err error) {
	t.Helper()

	if err != nil {
		t.Fatal(err)
	}
}

// visibleNames lists a folder without its hidden entries.
func visibleNames(t *testing.T, path string) (names []string) {
	t.Helper()

	entries, err := os.ReadDir(path)
	must(t, err)

	for _, entry := range entries {
		if entry.Name()[0] != '.' {
			names = append(names, entry.Name())
		}
	}

	return names
}

func TestFetch_LeavesNoDamagedFileAndNoScript(t *testing.T) {
	planned, memory := newDownload("orders")
	memory.Poke("demo-k3v9x2/data/Log", []byte("TAPEBad"))
	path := t.TempDir()

	if err := fetch(t, path, memory, planned); store.ReasonOf(err) != store.ReasonDamaged {
		t.Errorf("got %v, want a damaged file", err)
	}

	if got := visibleNames(t, path); !slices.Equal(got, []string{"download.json", "orders-0001-full.bak"}) {
		t.Errorf("the folder has %v", got)
	}
}

// rottingDisk changes a file on the disk after its bytes have passed the transfer's own checksum.
type rottingDisk struct {
	store.Store
	folder string
}

func (d rottingDisk) Download(ctx context.Context, key string, to io.Writer, _ store.Progress) (int64, error) {
	written, err := d.Store.Download(ctx, key, to, nil)
	partial, _ := filepath.Glob(filepath.Join(d.folder, "*", "*.partial"))

	return written, errors.Join(err, os.WriteFile(partial[0], make([]byte, written), 0o600))
}

func TestFetch_ChecksWhatIsOnTheDisk(t *testing.T) {
	planned, memory := newDownload("orders")
	path := t.TempDir()

	if err := fetch(t, path, rottingDisk{Store: memory, folder: path}, planned); err == nil {
		t.Error("the download has succeeded")
	}

	if got := visibleNames(t, path); !slices.Equal(got, []string{"download.json"}) {
		t.Errorf("the folder has %v", got)
	}

	must(t, fetch(t, path, memory, planned))
}

func TestFetch_OverwritesNothing(t *testing.T) {
	for name, test := range map[string]struct {
		afterDownload bool
		usersFile     string
		until         time.Time
		wantRefusal   bool
	}{
		"a user's file":    {usersFile: "notes.txt", until: noon, wantRefusal: true},
		"a user's script":  {usersFile: "restore.sql", until: noon, wantRefusal: true},
		"a user's JSON":    {usersFile: "download.json", until: noon, wantRefusal: true},
		"a hidden file":    {usersFile: ".DS_Store", until: noon},
		"another moment":   {afterDownload: true, usersFile: "restore.sql", until: noon.Add(1), wantRefusal: true},
		"an edited script": {afterDownload: true, usersFile: "restore.sql", until: noon},
		"a user's backup":  {usersFile: "orders-0002-log.trn", until: noon, wantRefusal: true},
	} {
		t.Run(name, func(t *testing.T) {
			planned, memory := newDownload("orders")
			path := t.TempDir()

			if test.afterDownload {
				must(t, fetch(t, path, memory, planned))
			}

			content := []byte(`{"a":1}`)
			must(t, os.WriteFile(filepath.Join(path, test.usersFile), content, 0o600))
			planned.Plan.Until = test.until

			err := fetch(t, path, memory, planned)
			if _, refused := errors.AsType[*download.OccupiedError](err); refused != test.wantRefusal {
				t.Errorf("got %v, want a refusal: %v", err, test.wantRefusal)
			}

			if got, _ := os.ReadFile(filepath.Join(path, test.usersFile)); !bytes.Equal(got, content) {
				t.Errorf("the user's file now has %q", got)
			}
		})
	}
}

func TestIncomplete_IsOnlyAnUnfinishedDownloadOfTheSameRequest(t *testing.T) {
	planned, memory := newDownload("orders")
	path := t.TempDir()
	must(t, fetch(t, path, memory, planned))

	folder, err := download.OpenFolder(path)
	must(t, err)

	isIncomplete := func() bool {
		incomplete, err := folder.Incomplete(t.Context(), planned.Request)
		must(t, err)

		return incomplete != nil
	}

	if isIncomplete() {
		t.Error("a finished download would pass for the latest one for ever")
	}

	must(t, os.Remove(filepath.Join(path, download.ScriptName)))

	if !isIncomplete() {
		t.Error("the same request does not continue")
	}

	planned.Request.At = "10m ago"

	if isIncomplete() {
		t.Error("another request continues")
	}
}

func TestUntil_OfAWholeBackupIsItsBeginning(t *testing.T) {
	planned, _ := newDownload("orders")
	planned.Plan.Steps = planned.Plan.Steps[:1]
	planned.LastBackup().End = noon.Add(-time.Hour)
	planned.LastBackup().Finish = noon

	if got := planned.Until(); !got.Equal(noon.Add(-time.Hour)) {
		t.Errorf("claims %v", got)
	}
}

func TestScript_SaysHowToTurnServiceBrokerOnAgain(t *testing.T) {
	for _, wasOn := range []bool{true, false} {
		planned, memory := newDownload("orders")
		planned.Plan.Steps[0].Set.Broker = new(!wasOn)
		planned.LastBackup().Broker = &wasOn

		path := t.TempDir()
		must(t, fetch(t, path, memory, planned))

		script, err := os.ReadFile(filepath.Join(path, download.ScriptName))
		must(t, err)

		if says := strings.Contains(string(script), "ENABLE_BROKER"); says != wasOn {
			t.Errorf("it was on: %t; the script says so: %t", wasOn, says)
		}
	}
}

func FuzzFiles_HavePlainNames(f *testing.F) {
	for _, seed := range []string{"orders", "../../etc/x", `..\x`, "C:x", "NUL", "a'b|c", ".hidden", "-rf", "é\n"} {
		f.Add(seed)
	}

	plain := regexp.MustCompile(`^\w{1,32}-000\d-\w+\.(bak|trn)$`)

	f.Fuzz(func(t *testing.T, text string) {
		planned, _ := newDownload(text + "x")
		planned.LastBackup().Kind = chain.Kind(text)
		planned.LastBackup().Files[0].Key = text

		for _, file := range planned.Files() {
			if !plain.MatchString(file.Name) {
				t.Errorf("a file is named %q", file.Name)
			}
		}
	})
}

func TestFetch_CompletesAScriptThatWasCut(t *testing.T) {
	planned, memory := newDownload("orders")
	path := t.TempDir()
	must(t, fetch(t, path, memory, planned))

	script := filepath.Join(path, download.ScriptName)
	whole, err := os.ReadFile(script)
	must(t, err)
	must(t, os.Truncate(script, int64(bytes.LastIndex(whole, []byte("STORE")))))

	folder, err := download.OpenFolder(path)
	must(t, err)

	if incomplete, _ := folder.Incomplete(t.Context(), planned.Request); incomplete == nil {
		t.Error("the download counts as complete")
	}

	must(t, fetch(t, path, memory, planned))

	if got, _ := os.ReadFile(script); !bytes.Equal(got, whole) {
		t.Errorf("the script has %d of %d bytes", len(got), len(whole))
	}

	wasChanged := folder.HasChangedScript()

	must(t, os.WriteFile(script, []byte("-- edited, and then cut"), 0o600))

	if wasChanged || !folder.HasChangedScript() {
		t.Error("only the edited script must count as changed")
	}

	withoutLastLines := whole[:bytes.LastIndexByte(bytes.TrimSpace(whole), '\n')+1]
	must(t, os.WriteFile(script, withoutLastLines, 0o600))
	must(t, fetch(t, path, memory, planned))

	if got, _ := os.ReadFile(script); !bytes.Equal(got, withoutLastLines) || !folder.HasChangedScript() {
		t.Error("the lines that a person has deleted are back, or not warned of")
	}
}
