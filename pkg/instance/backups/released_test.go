//go:build linux

package backups

import (
	"encoding/json"
	"log/slog"
	"path"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/tests/released"
)

// A log backup that waits for the store can be the only copy of its log.
func TestReleased_TheSpoolIsReadWhole(t *testing.T) {
	t.Parallel()
	released.CheckSince(t, "0.3.0", "spool", func(_ *testing.T, r *released.Release) {
		r.Keep("keys/manifest.txt", released.Keys("manifest", chain.Set{}))
		r.Keep("keys/term.txt", released.Keys("term", chain.Term{}))

		for _, pattern := range []string{"*.json", "*.term", "*.trn"} {
			for _, file := range r.Glob("volume/*/spool/out/*/" + pattern) {
				keepWaiting(r, file)
			}
		}

		for _, file := range r.Glob("volume/*/spool/term/last") {
			r.KeepRead("term/last", r.Read(file), schedulerOn(r.Spool(file)).readLastEpoch(), nil)
		}
	})
}

// The choice among archives depends on the time of creation in archive.json.
func TestReleased_TheCopyOnAVolumeBringsBackALostArchiveJSON(t *testing.T) {
	t.Parallel()
	released.CheckSince(t, "0.8.0", "archive.json", func(t *testing.T, r *released.Release) {
		for _, file := range r.Glob("volume/*/spool/term/archive.json") {
			var then archive.Info
			if err := json.Unmarshal(r.Read(file), &then); err != nil {
				t.Fatal(err)
			}

			server := schedulerOn(r.Spool(file)).environment

			reopened, err := server.createOrReopen(t.Context(), storetest.New(), archive.Info{ID: then.ID})
			if err != nil {
				t.Fatal(err)
			}

			r.KeepRead("the copy", r.Read(file), reopened.Info(), nil)
		}
	})
}

func schedulerOn(dir string) *Scheduler {
	return &Scheduler{environment: &environment{
		Server: &local.Server{Log: slog.New(slog.DiscardHandler)},
		site:   &spool.Site{Ports: spool.Ports{Disk: spool.Directory(dir)}},
	}}
}

// keepWaiting looks for one file among what a new run finds in the spool.
func keepWaiting(r *released.Release, file string) {
	files := &spoolFiles{
		environment: schedulerOn(r.Spool(file)).environment,
		folder:      path.Join(outFolder, path.Base(path.Dir(file))),
	}
	left, err := files.readSpool()
	for _, term := range left.pendingTerms {
		if strings.HasSuffix(file, files.termFile(term)) {
			r.KeepRead("term", r.Read(file), term, err)
			return
		}
	}

	for _, e := range left.backups {
		switch {
		case strings.HasSuffix(file, files.manifestFile(e.set)):
			r.KeepRead("manifest", r.Read(file), e.set, err)
			return
		case strings.HasSuffix(file, files.dataFile(e.set)) && e.bytes == int64(len(r.Read(file))):
			return
		}
	}

	r.Broken("a file *"+path.Ext(file), "it is not found, so it never reaches the store")
}
