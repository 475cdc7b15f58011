//go:build linux

package backups

import (
	"cmp"
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"filippo.io/age"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/backups/serverbackup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/objects/encryption"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/objects/keys"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/objects/serverobjects"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
)

// scanTime is how long TDE needs for a database.
const scanTime = time.Minute

// encryptingWorld is a world whose instance managers also run the loops for keys and encryption, connected as in a pod.
type encryptingWorld struct {
	*world
	declared ag.EncryptionPolicy
	key      serverset.Key
	loops    map[*node]*encryptionLoops
}

type encryptionLoops struct {
	*encryption.Encryptor
	keys *keys.Reader
	// cancel ends both loops as the end of the process would.
	cancel context.CancelFunc
}

func inEncryptingWorld(t *testing.T, replicas int, scenario func(w *encryptingWorld)) {
	inEncryptingWorldWith(t, setup{replicas: replicas}, scenario)
}

func inEncryptingWorldWith(t *testing.T, s setup, scenario func(w *encryptingWorld)) {
	s.engine.Timings.EncryptionScan = scanTime
	inWorld(t, s, func(plain *world) {
		w := &encryptingWorld{world: plain, loops: map[*node]*encryptionLoops{}}
		w.newRecoveryKey()

		for _, n := range w.nodes {
			n.prepare = func(k *Scheduler) { w.connect(n, k) }
		}

		scenario(w)
	})
}

func (w *encryptingWorld) connect(n *node, k *Scheduler) {
	saver := serverbackup.NewSaver(k.Server, serverbackup.Deps{
		Epoch:           func() int64 { return 0 },
		LoginResourceOf: func(string) string { return "" },
		Restores:        func() (none ag.Restores) { return none },
	})
	s := &encryptionLoops{keys: keys.New(k.Server, k.NeededCertificates)}
	s.Encryptor = encryption.New(k.Server, encryption.Deps{
		Certificates:    s.keys.ReadCertificateNames,
		NeedsFullBackup: k.OwesFullWithTDE,
		HasPlainFull:    k.HasFullWithoutTDE,
		Joining:         k.deps.BusyDatabases,
	})
	k.deps.Hooks = append(k.deps.Hooks, Hook{Reason: "NotSaved", What: "save", Run: saver.Save})
	k.deps.SaveCertificate = saver.SaveCertificate
	k.deps.Encryption = s.Encryptor
	k.deps.Keys = s.keys.Status
	k.Options.ConfigFile = filepath.Join(n.dir, "instance.json")
	w.loops[n] = s
	w.tell(s)
	n.beside = []func(context.Context){func(ctx context.Context) {
		var rounds sync.WaitGroup
		w.change(func() { ctx, s.cancel = context.WithCancel(ctx) })
		rounds.Go(func() { s.keys.Loop(ctx) })
		s.Loop(ctx)
		rounds.Wait()
	}}
}

func (w *encryptingWorld) tell(s *encryptionLoops) {
	c := s.Config

	c.Encryption = &w.declared
	c.Backup = w.policy
	if w.replicas == 0 {
		c.Kind = config.KindInstance
		c.IsClusterTypeExternal = false
	}

	text, _ := json.Marshal(c)
	_, invalid := config.Parse(text)
	if err := cmp.Or(
		invalid,
		os.WriteFile(s.Options.ConfigFile+".new", text, 0o600),
		os.Rename(s.Options.ConfigFile+".new", s.Options.ConfigFile),
	); err != nil {
		w.t.Fatal(err)
	}
}

// declare changes the policies, as the operator does.
func (w *encryptingWorld) declare(change func(*ag.EncryptionPolicy)) {
	w.change(func() { change(&w.declared) })

	for _, s := range w.loops {
		w.tell(s)
	}
}

func (w *encryptingWorld) newRecoveryKey() {
	key, _ := age.GenerateX25519Identity()
	w.change(func() { w.key, w.policy.Recipient = serverset.Key{key}, key.Recipient().String() })
}

// newest waits for a certificate that is not in use, and returns its thumbprint.
func (w *encryptingWorld) newest() (thumbprint string) {
	w.t.Helper()
	w.until("a new certificate", time.Minute, func() bool {
		thumbprint = cmp.Or(w.loops[w.primary()].keys.Status(), &ag.Keys{}).Newest.Thumbprint
		return thumbprint != "" && thumbprint != w.declared.Certificate
	})

	return thumbprint
}

// approve copies the newest certificate to the secondaries, and allows its use.
func (w *encryptingWorld) approve() string {
	w.t.Helper()

	thumbprint := w.newest()
	for _, n := range w.nodes {
		if n != w.primary() {
			w.copyCertificates(n)
		}
	}

	w.declare(func(p *ag.EncryptionPolicy) {
		p.Certificate = thumbprint
		if w.policy != nil && w.policy.Encrypt {
			w.policy.Encryptor = thumbprint
		}
	})

	return thumbprint
}

func (w *encryptingWorld) rotate() string {
	w.t.Helper()
	w.declare(func(p *ag.EncryptionPolicy) { p.CertificateToReplace = p.Certificate })

	return w.approve()
}

// saved returns the certificates that the store and the recovery key alone give.
func (w *encryptingWorld) saved() []serverset.Certificate {
	for _, key := range slices.Backward(w.store.Keys()) {
		if text, _ := w.store.Peek(key); strings.HasPrefix(key, w.policy.Archive+"/server/") {
			set, _ := serverset.Decode(text)
			secrets, _ := set.Open(w.key)

			return secrets.Certificates
		}
	}

	return nil
}

func (w *encryptingWorld) isSaved(thumbprint string) bool {
	return slices.ContainsFunc(w.saved(), func(c serverset.Certificate) bool {
		return strings.EqualFold(c.Thumbprint, thumbprint)
	})
}

// copyCertificates gives a server those in the store.
func (w *encryptingWorld) copyCertificates(to *node) {
	w.t.Helper()
	newest := w.loops[w.primary()].keys.Status().Newest.Thumbprint
	w.until("the certificate is saved", time.Minute, func() bool { return w.isSaved(newest) })
	to.sql(tsql.CreateMasterKey("Mast3r;Key"))

	c, err := to.login("sa", saPassword)
	if err != nil {
		w.t.Fatal(err)
	}

	defer c.Close()

	writer := serverobjects.SetWriter{Conn: c}
	if err := writer.Certificates(w.t.Context(), w.saved()); err != nil || len(writer.Refused) > 0 {
		w.t.Fatal(err, writer.Refused)
	}
}

// recoverable restores on a server that has only the store and the recovery key.
func (w *encryptingWorld) recoverable(database string, moments ...time.Time) {
	w.t.Helper()
	w.caughtUp(2 * time.Minute)
	w.spare = w.net.start(engine.Config{ServerName: "spare", Seed: 99})
	w.copyCertificates(&node{w: w.world, host: w.spare, name: "spare"})
	w.restorable(database, moments...)
}

func (w *encryptingWorld) archive() backup.Encryption { return w.primary().summary().Encryption }

func (w *encryptingWorld) refuseServerObjects() {
	w.store.SetFaults(storetest.Faults{Before: func(op storetest.Op, key string) error {
		if op == storetest.OpPut && strings.Contains(key, "/server/") {
			return &store.Error{Reason: store.ReasonDenied, Message: "403"}
		}

		return nil
	}})
}

// encryptedSince fails if a backup that began after a time lacks the certificate, in its manifest or in
// the server's history.
func (w *encryptingWorld) encryptedSince(since time.Time, thumbprint string, databases ...string) {
	w.t.Helper()

	for _, name := range databases {
		sets := slices.DeleteFunc(w.sets(name), func(s chain.Set) bool { return s.Start.Before(since) })
		if len(sets) == 0 {
			w.t.Errorf("%s has no backup", name)
		}

		for _, s := range sets {
			record, err := mssql.FirstRow(w.primary().try(tsql.BackupRecord(s.ID)))
			if err != nil ||
				s.Encryptor != strings.ToLower(thumbprint) ||
				!strings.EqualFold(tsql.Binary(record.Bytes("EncryptorThumbprint")), "0x"+thumbprint) {
				w.t.Errorf("the %s backup of %s at %s has the encryptor %q, want %s; %v",
					s.Kind, name, s.Start, s.Encryptor, thumbprint, err)
			}
		}
	}
}

func TestEncryptedBackups_ANewArchiveWaitsForItsCertificate(t *testing.T) {
	for name, replicas := range map[string]int{"instance": 0, "group": 2} {
		t.Run(name, func(t *testing.T) {
			inEncryptingWorld(t, replicas, func(w *encryptingWorld) {
				w.policy.Encrypt = true
				w.create("orders")
				n := w.primary()
				n.sql(tsql.BackupToNull("orders"))
				w.begin()
				w.problem(time.Minute, backup.SeverityFailing, backup.ReasonAwaitsEncryption)
				n.fill(9)
				w.until("the log is discarded", 3*surveyInterval, func() bool {
					return n.sent("BACKUP LOG [orders] TO DISK = N'NUL'") == 1
				})

				for _, task := range []ag.BackupTask{{}, {Log: true}} {
					if a := n.task(task); a.State != ag.TaskFailed ||
						!strings.Contains(a.Error.Message, "until they can be encrypted") {
						w.t.Errorf("a request gets %+v, %v", a, a.Error)
					}
				}

				if replicas > 0 {
					n = w.nodes[1]
					w.failOver(n, 1, false)
				} else {
					n.start()
				}

				time.Sleep(time.Minute)

				e := w.archive()
				if !e.Held {
					w.t.Fatalf("backups do not wait for the certificate: %+v", e)
				}

				if e.Certificate != "" {
					w.t.Fatalf("a certificate is already in use: %+v", e)
				}

				if n.sent("FORMAT, CHECKSUM") > 0 {
					w.t.Fatal("a backup was taken")
				}

				if len(w.sets("orders"))+len(w.sets("master")) > 0 {
					w.t.Fatalf("the store has backups: %q", w.store.Keys())
				}

				thumbprint := w.approve()
				w.caughtUp(2 * time.Minute)
				moments := w.writeFor(time.Minute, "orders")
				w.recoverable("orders", moments[0])
				w.noProblem()
				w.wantData("orders", "F")
				w.encryptedSince(time.Time{}, thumbprint, "orders", "master", "msdb")
			})
		})
	}
}

func TestEncryptedBackups_AnArchiveContinuesAndGetsOneFullBackup(t *testing.T) {
	inEncryptingWorld(t, 0, func(w *encryptingWorld) {
		n := w.ready("orders")
		w.change(func() { w.policy.Encrypt = true })
		n.start() // it has to read the archive first
		moments := w.writeFor(time.Minute, "orders")[:1]
		w.caughtUp(2 * time.Minute)
		w.noProblem()

		if found := n.prove(ag.ProofList, "").Testable; w.archive().Held ||
			n.sent("ENCRYPTION (") > 0 ||
			found[0].Encrypted {
			w.t.Fatalf("before the approval: %+v, %+v", w.archive(), found)
		}

		first := w.approve()
		w.until("the policy has arrived", time.Minute, func() bool { return w.archive().Certificate == first })
		since := time.Now().Add(-time.Second)
		moments = append(moments, w.writeFor(2*time.Minute, "orders")[0])
		w.encryptedSince(since, first, "orders", "master", "msdb")

		if found := n.prove(ag.ProofList, "").Testable; w.archive().Plain != 0 || !found[0].Encrypted {
			w.t.Errorf("after the approval: %+v, %+v", w.archive(), found)
		}

		second := w.rotate()
		n.start()
		since = time.Now()
		moments = append(moments, w.writeFor(2*time.Minute, "orders")[3])
		w.encryptedSince(since, second, "orders")
		w.wantData("orders", "FFF") // the third follows the rotation
		w.wantData("master", "CCC")
		w.recoverable("orders", moments...)

		w.declare(func(*ag.EncryptionPolicy) { w.policy.Encryptor = "" })
		since = time.Now()
		w.writeFor(2*time.Minute, "orders")

		if slices.ContainsFunc(w.sets("orders"), func(s chain.Set) bool {
			return s.Start.After(since) && s.Encryptor == ""
		}) {
			w.t.Error("a lost status has ended the encryption")
		}
	})
}

func TestEncryptedBackups_FailWithoutAUsableCertificate(t *testing.T) {
	for name, x := range map[string]struct{ statement, says string }{
		"dropped": {statement: "DROP CERTIFICATE own", says: "lacks the certificate"},
		"expired": {statement: "SELECT 1", says: "has expired"},
	} {
		t.Run(name, func(t *testing.T) {
			inEncryptingWorld(t, 0, func(w *encryptingWorld) {
				n := w.primary()
				n.sql(tsql.CreateMasterKey("Mast3r;Key"),
					"CREATE CERTIFICATE own WITH SUBJECT = 'own', EXPIRY_DATE = '2000-01-01T00:02:00'")
				own := n.ask("SELECT CONVERT(varchar(40), thumbprint, 2) FROM sys.certificates WHERE name = 'own'")
				w.declared = ag.EncryptionPolicy{FromSecret: true, Brought: own, Certificate: own}
				w.policy.Encrypt = true
				w.policy.Encryptor = own
				w.ready("orders")
				n.sql(x.statement)
				w.writeFor(3*time.Minute, "orders")
				w.problem(5*time.Minute, backup.SeverityFailing, rules.ReasonBackupFailed, x.says)
				w.encryptedSince(time.Time{}, own, "orders")

				if n.sent("CREATE CERTIFICATE") > 0 {
					w.t.Error("a certificate was created beside that of the Secret")
				}
			})
		})
	}
}

func TestNewCertificate_IsReportedAsSavedOnlyWhereItIs(t *testing.T) {
	for name, change := range map[string]func(*encryptingWorld){
		"a new recovery key": (*encryptingWorld).newRecoveryKey,
		"a new archive":      func(w *encryptingWorld) { w.change(func() { w.policy.Archive = "ag1-test02" }) },
	} {
		t.Run(name, func(t *testing.T) {
			inEncryptingWorld(t, 0, func(w *encryptingWorld) {
				w.refuseServerObjects()

				n := w.ready("orders")
				thumbprint := w.newest()
				for range 2 {
					claims := func() bool {
						s := n.summary()
						claimed := s.Archive == w.policy.Archive &&
							s.Encryption.Saved == thumbprint &&
							s.Encryption.Recipient == w.policy.Recipient
						if claimed && !w.isSaved(thumbprint) {
							w.t.Fatalf("the store and the key do not give the certificate: %+v", s.Encryption)
						}

						return claimed
					}
					w.until("the refusal is reported", 2*time.Minute, func() bool {
						return !claims() && strings.Contains(w.archive().Unsaved, "403")
					})
					w.store.SetFaults(storetest.Faults{})
					w.until("it is saved", 2*time.Minute, claims)
					w.refuseServerObjects()
					change(w)
				}
			})
		})
	}
}

func TestEncryptedBackups_ThatCannotBeReadAreNotKnownToBePlain(t *testing.T) {
	inEncryptingWorld(t, 0, func(w *encryptingWorld) {
		w.encryptOrders(true, false)
		w.store.SetFaults(storetest.Faults{Before: func(_ storetest.Op, key string) error {
			if strings.Contains(key, "/catalog/msdb") {
				return &store.Error{Reason: store.ReasonUnavailable, Message: "503"}
			}

			return nil
		}})
		w.primary().start()
		time.Sleep(time.Minute)

		if got := w.archive(); got.Unread == 0 || got.KnownPlain() != 0 {
			w.t.Errorf("got %+v", got)
		}
	})
}

func TestEncryptedBackups_TheReportDatesTheNewestPlainOne(t *testing.T) {
	inEncryptingWorld(t, 0, func(w *encryptingWorld) {
		w.ready("orders")
		plainFull := w.fullsOfOrders()[0]

		w.store.SetFaults(storetest.Faults{Down: true})
		w.declare(func(*ag.EncryptionPolicy) { w.policy.Encrypt = true })
		w.approve()
		w.until("a plain backup is reported", time.Minute, func() bool { return w.archive().KnownPlain() > 0 })

		if got := w.archive().NewestPlain; got.Before(plainFull.Finish) {
			w.t.Errorf("the newest plain backup is dated %s, and that of orders ended at %s", got, plainFull.Finish)
		}
	})
}
