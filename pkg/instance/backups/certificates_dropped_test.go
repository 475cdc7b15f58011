//go:build linux

package backups

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/objects/serverobjects"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// encryptOrders starts a server whose database orders has backups that need a certificate, and returns its thumbprint.
func (w *encryptingWorld) encryptOrders(backups, tde bool) string {
	w.ready("orders")
	w.declare(func(p *ag.EncryptionPolicy) {
		w.policy.Encrypt = backups

		if tde {
			p.Databases = []string{"orders"}
		}
	})

	thumbprint := w.approve()
	if tde {
		w.encrypted(1)
	}

	w.writeFor(time.Minute, "orders")

	return thumbprint
}

func (w *encryptingWorld) dropCertificate(thumbprint string) {
	n := w.primary()
	n.sql("DROP CERTIFICATE " + n.ask("SELECT name FROM sys.certificates WHERE thumbprint = 0x"+thumbprint))
}

func (w *encryptingWorld) fullsOfOrders() []chain.Set {
	return slices.DeleteFunc(w.sets("orders"), func(s chain.Set) bool { return s.Kind != chain.Full })
}

// wantRestorableFrom also fails if the summary has no restorable time, or advises what is impossible after a drop.
func (w *encryptingWorld) wantRestorableFrom(want time.Time) {
	w.t.Helper()
	w.writeFor(time.Minute, "orders")
	w.caughtUp(2 * time.Minute)

	s := w.primary().summary()
	if !s.From.Equal(want) || !s.Until.After(want) {
		w.t.Errorf("restorable from %s to %s, want from %s", s.From, s.Until, want)
	}

	for _, p := range s.Problems {
		if p.Severity != backup.SeverityNote || strings.Contains(p.Remedy, "BACKUP CERTIFICATE") {
			w.t.Errorf("unexpected problem %+v", p)
		}
	}
}

func TestRotation_TakesOneFullBackup_AndADropShortensTheRestorableTime(t *testing.T) {
	for name, uses := range map[string]struct{ backups, tde bool }{
		"encrypted backups": {backups: true},
		"TDE":               {tde: true},
		"both":              {backups: true, tde: true},
	} {
		t.Run(name, func(t *testing.T) {
			inEncryptingWorld(t, 0, func(w *encryptingWorld) {
				old := w.encryptOrders(uses.backups, uses.tde)
				before := w.fullsOfOrders()

				next := w.rotate()
				w.writeFor(2*time.Minute, "orders")

				fulls := w.fullsOfOrders()
				if len(fulls) != len(before)+1 {
					w.t.Fatalf("the rotation is followed by %d full backups, want 1", len(fulls)-len(before))
				}

				newest := fulls[len(fulls)-1]
				if got := newest.Certificates(); !slices.Equal(got, []string{strings.ToLower(next)}) {
					w.t.Fatalf("the new full backup needs %q, want only %s", got, next)
				}

				w.wantRestorableFrom(fulls[0].Finish)

				copies := w.saved()
				w.dropCertificate(old)

				for range 2 {
					w.problem(time.Minute, backup.SeverityNote, rules.ReasonCertificateDropped,
						"older backups", strings.ToLower(old), ".json in the archive has it",
						"before "+humanize.RFC3339(newest.Finish.Add(time.Second-time.Nanosecond)))
					w.wantRestorableFrom(newest.Finish)
					w.primary().start() // the next run must find it out from the archive
				}

				conn, err := w.primary().login("sa", saPassword)
				if err != nil {
					w.t.Fatal(err)
				}

				defer conn.Close()

				if err := (&serverobjects.SetWriter{Conn: conn}).Certificates(w.t.Context(), copies); err != nil {
					w.t.Fatal(err)
				}

				w.wantRestorableFrom(fulls[0].Finish)
				w.noProblem()

				if got := len(w.fullsOfOrders()); got != len(fulls) {
					w.t.Errorf("%d more full backups were taken", got-len(fulls))
				}
			})
		})
	}
}

// Only a log backup in the middle of the chain needs the dropped certificate, so the newest backups do not show it.
func TestDroppedCertificate_NoTimeIsRestorableWhileTheOlderBackupsAreUnread(t *testing.T) {
	inEncryptingWorld(t, 0, func(w *encryptingWorld) {
		w.encryptOrders(true, false)

		refuseFulls := func(op storetest.Op, key string) error {
			if op != storetest.OpDelete && strings.HasSuffix(key, ".bak") && !slices.Contains(w.store.Keys(), key) {
				return &store.Error{Reason: store.ReasonDenied, Message: "403"}
			}

			return nil
		}
		w.store.SetFaults(storetest.Faults{Before: refuseFulls})

		middle := w.rotate()
		w.writeFor(time.Minute, "orders")
		w.rotate()
		w.writeFor(time.Minute, "orders")
		w.dropCertificate(middle)
		w.wantData("orders", "FF")

		// The reading of a whole history begins with the listing of this folder.
		w.store.SetFaults(storetest.Faults{Before: func(op storetest.Op, key string) error {
			if op == storetest.OpList && key == archiveID+"/catalog/" {
				return &store.Error{Reason: store.ReasonUnavailable, Message: "503"}
			}

			return refuseFulls(op, key)
		}})
		w.primary().start()

		for range 60 {
			time.Sleep(time.Second)

			if s := w.primary().summary(); !s.Until.IsZero() {
				w.t.Fatalf("%s to %s is called restorable", s.From, s.Until)
			}
		}

		w.store.SetFaults(storetest.Faults{Before: refuseFulls})
		w.problem(5*time.Minute, backup.SeverityFailing, rules.ReasonCertificateDropped, "the newest backups")
	})
}

// Turning encryption off takes no full backup, so the newest chain still needs the certificate.
func TestDroppedCertificate_OfTheNewestChainLeavesNoRestorableTimeUntilAFullBackup(t *testing.T) {
	inEncryptingWorld(t, 0, func(w *encryptingWorld) {
		old := w.stopEncryptingOrders()

		w.store.SetFaults(storetest.Faults{Before: func(op storetest.Op, key string) error {
			if op != storetest.OpDelete && strings.HasSuffix(key, ".bak") && !slices.Contains(w.store.Keys(), key) {
				return &store.Error{Reason: store.ReasonDenied, Message: "403"}
			}

			return nil
		}})
		w.dropCertificate(old)
		w.problem(time.Minute, backup.SeverityFailing, rules.ReasonCertificateDropped, "the newest backups")

		if s := w.primary().summary(); !s.Until.IsZero() {
			w.t.Errorf("%s to %s is called restorable", s.From, s.Until)
		}

		w.store.SetFaults(storetest.Faults{})
		w.problem(5*time.Minute, backup.SeverityNote, rules.ReasonCertificateDropped, "older backups")
		w.wantData("orders", "FFF")
		w.wantRestorableFrom(w.fullsOfOrders()[2].Finish)
	})
}

// rotateWithOnlyACopy rotates the certificate of orders, and returns the old one. A requested backup, which is
// copy-only, takes the place of the full backup that follows a rotation, because that one waits for the store.
func (w *encryptingWorld) rotateWithOnlyACopy() string {
	w.policy.Differential = "30 0 * * *"
	old := w.encryptOrders(true, false)

	w.store.SetFaults(storetest.Faults{Before: func(storetest.Op, string) error {
		return &store.Error{Reason: store.ReasonUnavailable, Message: "503"}
	}})
	w.writeFor(time.Minute, "orders")
	w.rotate()
	w.writeFor(10*time.Second, "orders")

	// The request starts both a survey and a retry of the store. It comes first only if the survey ends first.
	w.store.SetFaults(storetest.Faults{Latency: 100 * time.Millisecond})
	w.ends(w.primary().task(ag.BackupTask{}), "")
	w.writeFor(time.Minute, "orders")
	w.wantData("orders", "FFC")

	return old
}

func TestReplacedCertificate_OfTheBaseMakesTheNextDifferentialAFullBackup(t *testing.T) {
	inEncryptingWorld(t, 0, func(w *encryptingWorld) {
		w.rotateWithOnlyACopy()

		w.writeFor(30*time.Minute, "orders")
		w.wantData("orders", "FFCF")
	})
}

func TestDroppedCertificate_OfTheBaseMakesTheNextDifferentialAFullBackup(t *testing.T) {
	inEncryptingWorld(t, 0, func(w *encryptingWorld) {
		old := w.rotateWithOnlyACopy()

		w.dropCertificate(old)
		w.problem(time.Minute, backup.SeverityNote, rules.ReasonCertificateDropped, "older backups")
		w.ends(w.primary().task(ag.BackupTask{}), "")
		w.wantData("orders", "FFCC")

		w.writeFor(30*time.Minute, "orders")
		w.wantData("orders", "FFCCF")
	})
}

func TestDroppedCertificate_NeedsOneFullBackupAfterADifferentialOnAnOlderBase(t *testing.T) {
	const thumbprint = "aa"

	droppedAt := time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)
	certificates := newArchiver(t.Context(), &environment{}, backup.Policy{}).certificates
	certificates.droppedAt = map[string]time.Time{thumbprint: droppedAt}

	differential := &chain.Set{Start: droppedAt.Add(2 * time.Hour)}
	for fullAfterDrop, want := range map[time.Duration]bool{time.Hour: true, 3 * time.Hour: false} {
		full := &chain.Set{Start: droppedAt.Add(fullAfterDrop)}
		db := &database{}
		db.tail = &archive.CheckedTail{Tail: &archive.Tail{Full: full, Differential: differential}}

		if got := certificates.wouldFullBackupHelp(db, thumbprint); got != want {
			t.Errorf("with a full backup %s after the drop, another one helps: %t, want %t", fullAfterDrop, got, want)
		}
	}
}

func TestDroppedCertificate_ThatWasNeverSavedIsNotSaidToBeInTheArchive(t *testing.T) {
	inEncryptingWorld(t, 0, func(w *encryptingWorld) {
		w.refuseServerObjects()
		old := w.encryptOrders(true, false)
		w.problem(time.Minute, backup.SeverityFailing, "CertificateNotSaved")

		if s := w.primary().summary(); !s.Until.IsZero() {
			w.t.Errorf("%s to %s is called restorable without a saved certificate", s.From, s.Until)
		}

		w.rotate()
		w.writeFor(time.Minute, "orders")
		w.dropCertificate(old)
		synctest.Wait() // a save that has read the certificate must still be refused
		w.store.SetFaults(storetest.Faults{})

		w.problem(time.Minute, backup.SeverityNote, rules.ReasonCertificateDropped, "does not have it either")
		time.Sleep(time.Minute)
		w.wantRestorableFrom(w.fullsOfOrders()[2].Finish)
	})
}

// putServerSetOfRelease040 adds a file to server/ that counts its certificates, and does not name them.
func (w *encryptingWorld) putServerSetOfRelease040() {
	a, err := archive.Open(w.t.Context(), w.store, archiveID)
	if err != nil {
		w.t.Fatal(err)
	}

	text, err := json.Marshal(serverset.Set{FormatVersion: 1, Recipient: "age1", Certificates: 1})
	if err != nil {
		w.t.Fatal(err)
	}

	if _, err := a.PutServer(w.t.Context(), time.Now(), text); err != nil {
		w.t.Fatal(err)
	}
}

func TestDroppedCertificate_ThatTheArchiveDoesNotNameIsLeftOutOfTheListing(t *testing.T) {
	for name, hasOlderSet := range map[string]bool{"new archive": false, "archive of 0.4.0": true} {
		t.Run(name, func(t *testing.T) {
			inEncryptingWorld(t, 0, func(w *encryptingWorld) {
				w.refuseServerObjects()
				old := w.encryptOrders(true, false)
				w.rotate()
				w.writeFor(time.Minute, "orders")
				w.dropCertificate(old)
				synctest.Wait() // a save that has read the certificate must still be refused
				w.store.SetFaults(storetest.Faults{})

				if hasOlderSet {
					w.putServerSetOfRelease040()
				}

				time.Sleep(2 * time.Minute)

				fulls := w.fullsOfOrders()
				w.wantRestorableFrom(fulls[2].Finish)

				listing, _ := w.primary().list("?database=orders")
				windows := listing.Databases[0].Windows

				if from := windows[len(windows)-1].From; !from.Equal(fulls[2].Finish) {
					w.t.Errorf("the listing is restorable from %s, and the status from %s", from, fulls[2].Finish)
				}
			})
		})
	}
}

// After a start, one reading asks only for the newest certificate, and can end after one that has asked for all.
func TestDroppedCertificate_StaysDroppedAfterAReadingThatDidNotAskForIt(t *testing.T) {
	inEncryptingWorld(t, 0, func(w *encryptingWorld) {
		old := w.encryptOrders(true, false)
		w.rotate()
		w.writeFor(time.Minute, "orders")
		w.dropCertificate(old)
		w.problem(time.Minute, backup.SeverityNote, rules.ReasonCertificateDropped)

		n := w.primary()
		n.postToLoop(func() {
			n.archiver.certificates.recordServerCertificates(serverCertificates{readAt: n.now()})

			if !n.archiver.certificates.isDropped(strings.ToLower(old)) {
				w.t.Error("the certificate no longer counts as dropped")
			}
		})
		synctest.Wait()
	})
}

// No manifest names a certificate that encrypts a database only between two log backups.
func TestCertificate_IsSavedWhenItEncryptsADatabaseBeforeAnyBackupNamesIt(t *testing.T) {
	inEncryptingWorld(t, 0, func(w *encryptingWorld) {
		w.change(func() { w.policy.LogIntervalSeconds = 300 })
		w.encryptOrders(true, false)

		n := w.primary()
		n.sql("CREATE CERTIFICATE own WITH SUBJECT = 'tde'")
		n.sql("USE orders; CREATE DATABASE ENCRYPTION KEY WITH ALGORITHM = AES_256 " +
			"ENCRYPTION BY SERVER CERTIFICATE own")

		w.until("it is saved", 10*time.Second, func() bool { return len(w.saved()) == 2 })
	})
}

// useCertificateBetweenLogBackups has a certificate protect orders for a minute in which no backup is taken, while the
// store refuses certificates. It returns the thumbprint.
func (w *encryptingWorld) useCertificateBetweenLogBackups() string {
	w.change(func() { w.policy.LogIntervalSeconds = 900 })
	w.encryptOrders(true, false)
	w.refuseServerObjects()

	n := w.primary()
	n.sql("CREATE CERTIFICATE brief WITH SUBJECT = 'tde'", "CREATE CERTIFICATE lasting WITH SUBJECT = 'tde'")
	n.sql("USE orders; CREATE DATABASE ENCRYPTION KEY WITH ALGORITHM = AES_256 ENCRYPTION BY SERVER CERTIFICATE brief")
	w.writeFor(time.Minute, "orders")

	needs := w.loops[n].keys.Status().Needed
	ofOrders := slices.IndexFunc(needs, func(need ag.CertificateNeed) bool { return need.Database == "orders" })

	n.sql("USE orders; ALTER DATABASE ENCRYPTION KEY ENCRYPTION BY SERVER CERTIFICATE lasting; USE master")

	return strings.ToLower(needs[ofOrders].Thumbprint)
}

func TestCertificate_UsedOnlyBetweenLogBackupsIsReportedIfItCannotBeSaved(t *testing.T) {
	inEncryptingWorld(t, 0, func(w *encryptingWorld) {
		brief := w.useCertificateBetweenLogBackups()
		w.ends(w.primary().task(ag.BackupTask{Log: true}), "")
		w.problem(time.Minute, backup.SeverityFailing, "CertificateNotSaved", brief)
	})
}

func TestDroppedCertificate_UsedOnlyBetweenLogBackupsShortensTheRestorableTime(t *testing.T) {
	inEncryptingWorld(t, 0, func(w *encryptingWorld) {
		brief := w.useCertificateBetweenLogBackups()
		replacedAt := time.Now()

		w.dropCertificate(brief)
		synctest.Wait() // a save that has read the certificate must still be refused
		w.store.SetFaults(storetest.Faults{})
		w.writeFor(20*time.Minute, "orders")

		for range 2 {
			w.problem(5*time.Minute, backup.SeverityNote, rules.ReasonCertificateDropped, brief,
				"some or all times before")

			if s := w.primary().summary(); !s.From.After(replacedAt) || s.Until.Before(s.From) {
				w.t.Errorf("restorable from %s to %s, want a time after %s", s.From, s.Until, replacedAt)
			}

			w.primary().start() // the next run must find it out from the archive
		}
	})
}

func TestCertificate_ThatIsUsedAgainIsNamedAgain(t *testing.T) {
	older := chain.Set{ID: "older", Kind: chain.Full, TDE: "aa"}
	newest := chain.Set{ID: "newest", Kind: chain.Full, TDE: "bb"}

	db := &database{}
	db.tail = &archive.CheckedTail{Tail: &archive.Tail{Full: &newest}}
	db.certificateUses.Add(older)
	db.certificateUses.Add(newest)

	db.recordTDE("bb")
	db.recordTDE("aa")

	if got := db.certificatesToName(); !slices.Equal(got, []string{"aa"}) {
		t.Errorf("the next log backup names %q, want only aa", got)
	}
}

func TestDroppedCertificate_NeedsOneFullBackupAfterALogThatNamesIt(t *testing.T) {
	const thumbprint = "aa"

	droppedAt := time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)
	certificates := newArchiver(t.Context(), &environment{}, backup.Policy{}).certificates
	certificates.droppedAt = map[string]time.Time{thumbprint: droppedAt}

	logEnd := droppedAt.Add(2 * time.Hour)
	for fullAfterDrop, want := range map[time.Duration]bool{time.Hour: true, 3 * time.Hour: false} {
		db := &database{}
		db.tail = &archive.CheckedTail{Tail: &archive.Tail{Full: &chain.Set{Start: droppedAt.Add(fullAfterDrop)}}}
		db.certificateUses.Add(chain.Set{Kind: chain.Log, End: logEnd, Finish: logEnd, InterimTDE: []string{"aa"}})

		if got := certificates.wouldFullBackupHelp(db, thumbprint); got != want {
			t.Errorf("with a full backup %s after the drop, another one helps: %t, want %t", fullAfterDrop, got, want)
		}
	}
}
