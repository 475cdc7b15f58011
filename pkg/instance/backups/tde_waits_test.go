//go:build linux

package backups

import (
	"cmp"
	"slices"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

func TestTDE_APatternWithoutAMatchIsANote(t *testing.T) {
	inEncryptingWorld(t, 0, func(w *encryptingWorld) {
		w.declared.Databases = []string{"orders", "sales_*"}
		w.ready("orders")
		w.approve()
		w.encrypted(1)

		if pending := w.progress().Pending; len(pending) > 0 {
			w.t.Errorf("pending: %+v", pending)
		}

		if got := w.progress().UnmatchedPatterns; !slices.Equal(got, []string{"sales_*"}) {
			w.t.Errorf("the patterns without a match are %q", got)
		}
	})
}

func TestTDE_OnlyABlockedDatabaseWithAKeyConcernsARotation(t *testing.T) {
	inEncryptingWorld(t, 0, func(w *encryptingWorld) {
		w.declared.Databases = []string{"frozen", "missing", "orders"}
		n := w.ready("frozen", "orders")
		n.sql("ALTER DATABASE frozen SET READ_ONLY")
		w.approve()
		w.encrypted(1)

		n.sql("ALTER DATABASE orders SET READ_ONLY")
		w.rotate()
		w.pending("orders", "read-only", true)

		if got := w.progress().BlockedWithoutKey; got != 2 {
			w.t.Errorf("%d databases are blocked without a key, want frozen and missing", got)
		}

		if first := w.progress().Pending[0]; first.Name != "orders" || first.WithoutKey {
			w.t.Errorf("the first pending database is %+v", first)
		}
	})
}

func TestTDE_ARotationWaitsForASecondaryThatLacksTheScan(t *testing.T) {
	inEncryptingWorld(t, 2, func(w *encryptingWorld) {
		w.declared.Databases = []string{"orders"}
		w.ready("orders")
		w.nodes[1].sql("ALTER DATABASE orders SET HADR SUSPEND")
		w.approve()
		w.encrypted(1)

		w.rotate()
		w.pending("orders", "has reached the secondaries", false)

		w.nodes[1].sql("ALTER DATABASE orders SET HADR RESUME")
		w.encrypted(1)
	})
}

func TestTDE_StartsNoScanOfADatabaseThatIsBeingReplaced(t *testing.T) {
	inEncryptingWorld(t, 0, func(w *encryptingWorld) {
		w.declared.Databases = []string{"orders"}
		n := w.ready("orders")
		noteReplacement := func(ended time.Time) {
			task := ag.ReplaceTask{Source: backup.Source{Database: "Orders"}}

			notes := []volume.ReplaceNote{{Identity: "r1", Task: task, Ended: ended}}
			if err := n.server.Objects.Update(func(o *volume.Objects) { o.Replacements = notes }); err != nil {
				w.t.Fatal(err)
			}
		}

		noteReplacement(time.Time{})
		w.approve()
		w.pending("orders", "waits for other work", false)

		if w.keysWhere("1 = 1") > 0 {
			w.t.Error("it has a key")
		}

		noteReplacement(time.Now())
		w.encrypted(1)
	})
}

func TestSpace_TheFirstBackupOfATDEDatabaseIsExpectedToCompress(t *testing.T) {
	inEncryptingWorldWith(t, sized(0, 0.4), func(w *encryptingWorld) {
		n := w.createLarge(20, 33)
		n.sql(tsql.CreateMasterKey("Mast3r;Key"), tsql.CreateEncryptionCertificate("tde"),
			"USE orders; "+tsql.CreateEncryptionKey("tde"), tsql.TurnEncryptionOn("orders"))

		w.begin()
		w.caughtUp(5 * time.Minute)

		n.wantAttempts(1)
	})
}

func TestCompressesTDE_From2019CU5On(t *testing.T) {
	t.Parallel()

	for version, want := range map[string]bool{
		"":             false,
		"15.0.4033.1":  false,
		"15.0.4043.16": true,
		"16.0.1000.6":  true,
		"17.0.1000.7":  true,
	} {
		if got := compressesTDE(version); got != want {
			t.Errorf("%q: got %t", version, got)
		}
	}
}

func TestTDE_ADatabaseCountsAsPlainUntilItHasAnEncryptedFullBackup(t *testing.T) {
	inEncryptingWorld(t, 0, func(w *encryptingWorld) {
		plain := func() int { return *cmp.Or(w.progress().Unencrypted, new(-1)) }

		w.ready("orders")
		w.declare(func(p *ag.EncryptionPolicy) { p.Databases = []string{"orders", "missing"} })
		w.until("orders is plain", time.Minute, func() bool { return plain() == 1 })

		w.store.SetFaults(storetest.Faults{Down: true})
		w.approve()
		w.pending("orders", "waits for a full backup", false)

		if got := plain(); got != 1 {
			w.t.Errorf("%d are plain while the newest full backup is from before TDE", got)
		}

		w.store.SetFaults(storetest.Faults{})
		w.encrypted(1)

		// The next run cannot read the backups, and so cannot tell that the newest one is encrypted.
		w.store.SetFaults(storetest.Faults{Down: true})
		w.primary().start()
		w.pending("orders", "waits for a full backup", false)

		if got := plain(); got != 0 {
			w.t.Errorf("%d are plain although nothing unencrypted was written", got)
		}
	})
}
