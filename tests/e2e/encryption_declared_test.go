package e2e

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/windows"
)

const (
	vault = "vault"
	// policyDelay is how long the kubelets may take to hand an approved certificate to the instance managers.
	policyDelay = 20 * time.Second
	// keyOfOrders reads the state of TDE and its certificate.
	keyOfOrders = "SELECT CONCAT(encryption_state, N':', CONVERT(varchar(40), encryptor_thumbprint, " +
		"2)) AS state FROM sys.dm_database_encryption_keys WHERE database_id = DB_ID(N'orders')"
)

// sealing is a group that gets both kinds of encryption.
type sealing struct {
	*scene
	store         store.Store
	archive       string
	key, keyFile  string
	approvedAt    time.Time
	first, second string
	before, after mark
	told          report
}

// TestDayTwoEncryptionDeclared turns on encrypted backups and TDE under a writer, kills the primary after
// each step, rotates the certificate and rebuilds every replica. Then it deletes the namespace, and
// recovers from the store and the recovery key.
func TestDayTwoEncryptionDeclared(t *testing.T) {
	e := dayTwo(t, needsProcesses)
	e.startStore(t)
	top := topology{group: vault, flags: append([]string{"--replicas", "3"}, backupFlags()...)}
	e.ensureGroup(t, top)
	defer e.dropGroup(t, top)
	defer e.kubectl(t, "delete", "namespace", otherSite, "--wait=false", "--ignore-not-found")
	defer e.reportIfFailed(t)

	s := &sealing{
		scene:   &scene{e: e, group: vault, timeline: &timeline{}, client: e.startWriter(t, vault, "standby", "")},
		store:   e.openStore(t, "e2e"),
		archive: e.waitGroup(t, vault, "backed up", 2*time.Minute, backedUp).Status.Backup.Archive,
		key:     string(e.secretValue(t, v1alpha1.RecoverySecretName(vault), v1alpha1.RecoveryKeyPrivate)),
		keyFile: filepath.Join(t.TempDir(), "recovery.key"),
	}
	if err := os.WriteFile(s.keyFile, []byte(s.key), 0o600); err != nil {
		t.Fatal(err)
	}

	for _, step := range []struct {
		name string
		run  func(*testing.T)
	}{
		{name: "a standby follows", run: s.createStandby},
		{name: "nothing is encrypted until the recovery key is saved", run: s.withholdKey},
		{name: "backups are encrypted", run: s.approve},
		{name: "the database is encrypted", run: s.encryptOrders},
		{name: "the certificate is rotated", run: s.rotate},
		{name: "every replica is rebuilt", run: s.rebuild},
		{name: "the store has only encrypted backups and every row", run: s.finish},
		{name: "the store and the recovery key are enough", run: s.recoverAll},
	} {
		if !t.Run(step.name, step.run) {
			return
		}
	}
}

func (s *sealing) restoreInto(t *testing.T, ns, name string, flags ...string) {
	t.Helper()
	s.e.plugin(t, 3*time.Minute, append([]string{
		"create", "instance", name, "-n", ns, "--accept-eula", "--image", s.e.image, "--image-pull-policy",
		"IfNotPresent",
		"--storage", "1Gi", "--cpu", "10m", "--wait=false", "--restore-from", storeURL, "--restore-endpoint",
		storeEndpoint, "--restore-secret", storeSecret,
		"--restore-archive", s.archive, "--recovery-key-file", s.keyFile,
	}, flags...)...).must(t, 0)
}

func (s *sealing) createStandby(t *testing.T) {
	s.e.discardVolumes(t, otherSite)

	var keys corev1.Secret
	err := s.e.client.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: storeSecret}, &keys)
	if err := cmp.Or(err, s.e.client.Create(t.Context(), &corev1.Namespace{
		ObjectMeta: metav1.ObjectMeta{Name: otherSite},
	}),
		s.e.client.Create(t.Context(), &corev1.Secret{
			ObjectMeta: metav1.ObjectMeta{Namespace: otherSite, Name: storeSecret},
			Data:       keys.Data,
		})); err != nil {
		t.Fatal(err)
	}

	s.restoreInto(t, otherSite, spare, "--restore-follow")
	s.followed(t, time.Time{})
}

// waitInstance polls until the condition holds, and shows the status when it does not.
func (e *env) waitInstance(
	t *testing.T,
	ns, name, what string,
	ok func(*v1alpha1.SQLServerInstance) bool,
) *v1alpha1.SQLServerInstance {
	t.Helper()
	i := &v1alpha1.SQLServerInstance{}
	defer func() {
		if status, _ := json.Marshal(i.Status); t.Failed() {
			t.Logf("%s: %s", name, status)
		}
	}()
	eventually(t, what, 500*time.Millisecond, 3*time.Minute, func() bool {
		i = &v1alpha1.SQLServerInstance{}
		return e.client.Get(t.Context(), client.ObjectKey{Namespace: ns, Name: name}, i) == nil && ok(i)
	})

	return i
}

// followed waits until the standby has the data of a moment.
func (s *sealing) followed(t *testing.T, moment time.Time) {
	t.Helper()
	s.e.waitInstance(t, otherSite, spare, "followed by the standby", func(i *v1alpha1.SQLServerInstance) bool {
		r := cmp.Or(i.Status.Restore, &v1alpha1.ServerRestoreStatus{})
		until, _ := time.Parse(time.RFC3339, r.RestoredTo)

		return r.Reason == v1alpha1.ReasonStandby && until.After(moment)
	})
}

func (s *sealing) killPrimary(t *testing.T) {
	t.Helper()
	primary := s.waitPublished(t)
	s.epoch = s.authority(t).Epoch
	s.signal(t, primary, "KILL")
	s.waitGranted(t, s.epoch)
	s.e.waitGroup(t, s.group, "healthy after the kill of "+primary,
		3*time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
			return healthy(g) && g.Status.Authority.Epoch > s.epoch
		})
	s.client.waitCount(t, 5, time.Minute)
}

func certificateInUse(s *v1alpha1.EncryptionStatus) string {
	return cmp.Or(s, &v1alpha1.EncryptionStatus{}).Certificate
}

// encryptedWith waits until the condition is true and names the certificate and a text.
func (s *sealing) encryptedWith(t *testing.T, thumbprint, says string) {
	t.Helper()
	s.e.waitGroup(t, s.group, "encrypted with "+thumbprint, 3*time.Minute,
		func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
			c := shownCondition(g.Status.Conditions, v1alpha1.ConditionEncrypted)

			return c.Status == metav1.ConditionTrue &&
				strings.Contains(c.Message, thumbprint) &&
				strings.Contains(c.Message, says)
		})
}

func (s *sealing) withholdKey(t *testing.T) {
	s.patchSpec(t, `{"backup":{"encryption":true}}`)
	eventually(t, "given a certificate", 200*time.Millisecond, 2*time.Minute, func() bool {
		return len(s.e.query(t, vault, "master",
			"SELECT name FROM sys.certificates WHERE name LIKE N'encryption%'")) > 0
	})
	s.killPrimary(t)

	g := s.e.waitGroup(t, vault, "waiting for the recovery key",
		time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
			return shownCondition(
				g.Status.Conditions, v1alpha1.ConditionEncrypted,
			).Reason == v1alpha1.ReasonRecoveryKeyNotSaved
		})
	if certificateInUse(g.Status.Encryption) != "" ||
		slices.ContainsFunc(s.sets(t), func(set chain.Set) bool { return set.Encryptor != "" }) {
		t.Errorf("a certificate is in use: %+v", g.Status.Encryption)
	}
}

func (s *sealing) approve(t *testing.T) {
	s.e.kubectl(t, "-n", namespace, "annotate", "secret", v1alpha1.RecoverySecretName(vault),
		v1alpha1.AnnotationRecoveryKeySaved+"=true", "--overwrite").must(t, 0)
	s.e.waitGroup(t, vault, "using a certificate", 2*time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
		s.first = certificateInUse(g.Status.Encryption)
		s.approvedAt = time.Now()

		return s.first != ""
	})
	s.killPrimary(t)
	s.encryptedWith(t, s.first, "all new backups")
}

func (s *sealing) encryptOrders(t *testing.T) {
	s.patchSpec(t, `{"encryption":{"databases":["orders"]}}`)
	eventually(t, "given an encryption key", 100*time.Millisecond, 2*time.Minute, func() bool {
		return len(s.e.query(t, vault, "master", keyOfOrders)) > 0
	})
	s.killPrimary(t)
	s.encryptedWith(t, s.first, "TDE")
	s.killPrimary(t)
	s.encryptedWith(t, s.first, "TDE")
	s.before = s.client.mark(t)
}

func (s *sealing) rotate(t *testing.T) {
	s.e.kubectl(
		t, "-n", namespace, "annotate", "sqlag", vault, v1alpha1.AnnotationReplaceCertificate+"="+s.first,
	).must(t, 0)
	s.e.waitGroup(t, vault, "using another certificate", 2*time.Minute,
		func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
			s.second = certificateInUse(g.Status.Encryption)
			return s.second != s.first
		})
	s.encryptedWith(t, s.second, "TDE")
	s.e.ordersHas(t, vault, s.second)

	s.after = s.client.mark(t)
	for _, replica := range s.e.group(t, vault).ReplicaNames() {
		eventually(t, "rid of the temporary login on "+replica, time.Second, time.Minute, func() bool {
			return len(s.e.query(t, vault, "master",
				"SELECT name FROM sys.server_principals WHERE name = N'kubectl_mssql_encryption'",
				"--replica", replica)) == 0
		})
	}

	s.e.showsNoSecret(t, vault, s.secrets(t)) // the rebuilds replace the logs of the pods
}

// ordersHas fails unless orders is wholly encrypted, under a certificate.
func (e *env) ordersHas(t *testing.T, server, thumbprint string) {
	t.Helper()

	if got := e.query(t, server, "master", keyOfOrders); !slices.Equal(got, []string{"3:" + thumbprint}) {
		t.Errorf("the key of orders on %s is %q, want the state 3 and %s", server, got, thumbprint)
	}
}

func (s *sealing) rebuild(t *testing.T) {
	g := s.e.waitGroup(t, vault, "healthy", time.Minute, healthy)

	primary := g.Status.PrimaryReplica
	order := append(slices.DeleteFunc(g.ReplicaNames(), func(name string) bool { return name == primary }), primary)
	for _, replica := range order {
		if replica == primary {
			s.e.plugin(t, 2*time.Minute, "failover", vault, "--to", order[0], "-n", namespace, "--yes").must(t, 0)
			s.waitInRule(t, replica)
		}

		s.e.plugin(
			t, 4*time.Minute, "reinit", vault, replica, "-n", namespace, "--yes", "--confirm", replica,
		).must(t, 0)
		s.waitInRule(t, replica)
		eventually(t, "given both certificates on "+replica, time.Second, time.Minute, func() bool {
			held := s.e.query(t, vault, "master",
				"SELECT CONVERT(varchar(40), thumbprint, 2) AS t FROM sys.certificates WHERE "+
					"pvt_key_encryption_type = 'MK'", "--replica", replica)

			return slices.Contains(held, s.first) && slices.Contains(held, s.second)
		})
	}

	s.encryptedWith(t, s.second, "TDE")
}

// finish stops the writer, and waits until the standby, and so the store, has all that it was told.
func (s *sealing) finish(t *testing.T) {
	s.client.waitCount(t, 5, time.Minute)
	s.told = s.client.check(t)
	s.e.deletePod(t, s.client.name, new(int64))
	s.followed(t, s.told.LastAck)

	used := map[string]bool{}
	for _, set := range s.sets(t) {
		used[strings.ToUpper(set.Encryptor)] = true
		if set.Encryptor == "" && set.Start.After(s.approvedAt.Add(policyDelay)) {
			t.Errorf("the %s backup of %s by %s at %s is not encrypted; the approval was at %s",
				set.Kind, set.Database, set.Replica, set.Start, s.approvedAt)
		}
	}

	if !used[s.first] || !used[s.second] {
		t.Errorf("the backups have the certificates %v, want %s and %s", used, s.first, s.second)
	}

	s.e.showsNoSecret(t, vault, s.secrets(t))
}

func (s *sealing) recoverAll(t *testing.T) {
	e := s.e
	e.kubectl(t, "delete", "namespace", namespace, "--wait=false").must(t, 0)
	eventually(t, "rid of the namespace", time.Second, 3*time.Minute, func() bool {
		return apierrors.IsNotFound(e.client.Get(t.Context(), client.ObjectKey{Name: namespace}, &corev1.Namespace{}))
	})
	e.discardVolumes(t, namespace)
	e.createNamespace(t)
	e.setStoreKey(t, func(key string) string { return key })
	defer e.kubectl(
		t, "-n", namespace, "delete", "sqli", "before", "after", "latest", "--wait=false", "--ignore-not-found",
	)
	defer e.reportIfFailed(t)
	s.restoreInto(t, namespace, "before", "--restore-at", s.before.at.Format(time.RFC3339))
	s.restoreInto(t, namespace, "after", "--restore-at", s.after.at.Format(time.RFC3339))
	s.restoreInto(t, namespace, "latest")
	restored := func(name, thumbprint string) *writer {
		e.waitInstance(t, namespace, name, "restored", func(i *v1alpha1.SQLServerInstance) bool {
			return i.Status.Phase == v1alpha1.PhaseRunning &&
				shownCondition(i.Status.Conditions, v1alpha1.ConditionRestored).Status == metav1.ConditionTrue
		})
		e.ordersHas(t, name, thumbprint)

		return &writer{e: e, name: s.client.name, ag: name}
	}
	restored("before", s.first).checkAt(t, "orders", s.before)
	restored("after", s.second).checkAt(t, "orders", s.after)
	latest, _ := restored("latest", s.second).rows(t, "orders")
	e.plugin(t, 4*time.Minute, "cutover", spare, "-n", otherSite, "--allow-data-loss", "--confirm", spare, "--timeout",
		"3m").must(t, 0)

	standby, _ := e.rowsOn(t, spare)
	for name, there := range map[string]map[int64]bool{"the latest restore": latest, "the standby": standby} {
		if missing := s.told.missing(there, s.told.newest()); missing > 0 {
			t.Errorf("%s lacks %d of %d acknowledged rows", name, missing, s.told.Count)
		}
	}

	e.showsNoSecret(t, "latest", s.secrets(t))
}

// sets returns the manifests of all backups in the archive.
func (s *sealing) sets(t *testing.T) (sets []chain.Set) {
	t.Helper()

	for o, err := range s.store.List(t.Context(), store.Query{Prefix: s.archive + "/catalog/"}) {
		if err != nil {
			t.Fatal(err)
		}

		var set chain.Set

		text, err := s.store.Get(t.Context(), o.Key, 1<<20)
		if err != nil {
			t.Fatal(err)
		}

		if json.Unmarshal(text, &set) == nil && set.Kind != "" {
			sets = append(sets, set)
		}
	}

	if len(sets) == 0 {
		t.Fatal("the archive has no manifest")
	}

	return sets
}

// secrets returns the recovery key, and the private keys and passwords that it opens.
func (s *sealing) secrets(t *testing.T) (all []string) {
	t.Helper()
	must := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	key, err := serverset.ParseKey(s.key)
	must(err)
	a, err := archive.Open(t.Context(), s.store, s.archive)
	must(err)
	objects, err := a.ServerObjects(t.Context())
	must(err)

	for _, o := range objects {
		text, err := a.GetServer(t.Context(), o)
		must(err)
		set, err := serverset.Decode(text)
		must(err)
		opened, err := set.Open(key)
		must(err)

		for _, c := range opened.Certificates {
			all = append(all, c.Private, string(c.Password))
		}
	}

	if len(all) == 0 {
		t.Fatal("the archive has no certificate")
	}

	return append(all, strings.TrimSpace(key.Text()))
}

// showsNoSecret searches the report of a server, and the logs, events and resources of the tests and the operator. The
// keys that the operator copies have unknown passwords, so it also searches for the magic number of a PVK file, in
// hexadecimal and in base64.
func (e *env) showsNoSecret(t *testing.T, server string, secrets []string) {
	t.Helper()
	search := func(where, text string) {
		text = strings.ToUpper(text)
		for i, secret := range append([]string{"AGE-SECRET-KEY-1", "1EF1B5B000000000", "HvG1sAAAAA"}, secrets...) {
			if strings.Contains(text, strings.ToUpper(secret)) {
				t.Errorf("%s has secret %d", where, i)
			}
		}
	}
	dir := filepath.Join(t.TempDir(), "report")
	e.plugin(t, 2*time.Minute, "report", server, "-n", namespace, "--dir", dir).must(t, 0)

	if err := filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		text, _ := os.ReadFile(path) // a folder has none
		search(path, string(text))

		return err
	}); err != nil {
		t.Fatal(err)
	}

	search("an event or a resource",
		e.kubectl(t, "get", "events,sqlag,sqli,configmaps,leases,pods", "-A", "-o", "yaml").must(t, 0).stdout)

	var servers corev1.PodList
	if err := e.client.List(t.Context(), &servers, client.HasLabels{v1alpha1.LabelInstance}); err != nil {
		t.Fatal(err)
	}

	var lines int
	for _, p := range append(servers.Items, e.controllers(t)...) {
		for _, previous := range []bool{false, true} { // a pod can have ended, or never have restarted
			log := e.kubectl(t, "logs", "-n", p.Namespace, p.Name, "--all-containers", "--ignore-errors",
				fmt.Sprint("--previous=", previous)).stdout
			search("the log of "+p.Name, log)
			lines += strings.Count(log, "\n")
		}
	}

	if lines == 0 {
		t.Error("no log was read")
	}
}

// TestDayTwoEncryptionSecret gives TDE to an instance without a store, with certificates from a Secret.
func TestDayTwoEncryptionSecret(t *testing.T) {
	const name, secret, password = "brought", "own-certificate", "Key;Passw0rd-of-mine"
	e := dayTwo(t)
	e.plugin(t, 4*time.Minute, "create", "instance", name, "-n", namespace, "--accept-eula", "--image", e.image,
		"--image-pull-policy", "IfNotPresent",
		"--storage", "1Gi", "--cpu", "10m").must(t, 0)
	defer e.kubectl(t, "-n", namespace, "delete", "sqli/"+name, "secret/"+secret, "--wait=false", "--ignore-not-found")
	defer e.reportIfFailed(t)
	e.query(t, name, "master", "CREATE DATABASE orders")
	old := windows.Start(t, windows.Options{})
	old.Exec("CREATE MASTER KEY ENCRYPTION BY PASSWORD = N'Master;Passw0rd'")

	for _, c := range []string{"one", "two"} {
		old.Exec("CREATE CERTIFICATE "+c+" WITH SUBJECT = N'TDE'",
			fmt.Sprintf("BACKUP CERTIFICATE %s TO FILE = N'%s' WITH PRIVATE KEY (FILE = N'%s', "+
				"ENCRYPTION BY PASSWORD = N'%s')",
				c, old.Path(c+".cer"), old.Path(c+".pvk"), password))
	}

	bring := func(c, password string) {
		o := &corev1.Secret{
			ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: secret},
			Data: map[string][]byte{
				v1alpha1.ImportCertificateKey: old.Read(c + ".cer"),
				v1alpha1.ImportPrivateKeyKey:  old.Read(c + ".pvk"),
				v1alpha1.ImportPasswordKey:    []byte(password),
			},
		}
		if e.client.Update(t.Context(), o) != nil {
			if err := e.client.Create(t.Context(), o); err != nil {
				t.Fatal(err)
			}
		}
	}
	blocked := func(says string) string {
		return certificateInUse(e.waitInstance(t, namespace, name, "blocked: "+says,
			func(i *v1alpha1.SQLServerInstance) bool {
				c := shownCondition(i.Status.Conditions, v1alpha1.ConditionEncrypted)
				return c.Reason == v1alpha1.ReasonEncryptionBlocked && strings.Contains(c.Message, says)
			}).Status.Encryption)
	}
	encrypted := func(not string) string {
		thumbprint := certificateInUse(e.waitInstance(t, namespace, name, "encrypted",
			func(i *v1alpha1.SQLServerInstance) bool {
				return shownCondition(
					i.Status.Conditions, v1alpha1.ConditionEncrypted,
				).Status == metav1.ConditionTrue &&
					certificateInUse(i.Status.Encryption) != not
			}).Status.Encryption)
		e.ordersHas(t, name, thumbprint)

		return thumbprint
	}

	e.kubectl(t, "-n", namespace, "patch", "sqli", name, "--type", "merge", "-p",
		`{"spec":{"encryption":{"databases":["orders"],"certificateSecretRef":{"name":"`+secret+`"}}}}`).must(t, 0)

	if blocked("does not exist") != "" || len(e.query(t, name, "master", keyOfOrders)) > 0 {
		t.Error("something is encrypted without the Secret")
	}

	bring("one", password)
	first := encrypted("")
	bring("one", "Wrong;Passw0rd-of-mine")
	blocked("does not fit the certificate")
	bring("one", password)
	encrypted("")
	bring("two", "Wrong;Passw0rd-of-mine")

	if now := blocked("cannot use Secret"); now != first {
		t.Errorf("a wrong password has changed the certificate from %s to %s", first, now)
	}

	e.ordersHas(t, name, first)
	bring("two", password)
	encrypted(first)
	e.showsNoSecret(t, name, []string{"Passw0rd-of-mine"})
}
