package create

import (
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"syscall"
	"testing"
	"time"

	"filippo.io/age"
	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"sigs.k8s.io/yaml"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive/archivetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverplan"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/cloud"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

const groups = "sqlserveravailabilitygroups"

// lostClusterFixture is an empty cluster, and a store with two archives of data/demo.
type lostClusterFixture struct {
	t *testing.T
	*clitest.API
	// flags name the store, and keyFile has key.
	flags, keyFile string
	key            *age.X25519Identity
}

func must(t *testing.T, err error) {
	t.Helper()

	if err != nil {
		t.Fatal(err)
	}
}

func keyFile(t *testing.T) (*age.X25519Identity, string) {
	t.Helper()
	key, _ := age.GenerateX25519Identity()
	file := filepath.Join(t.TempDir(), "demo.key")
	must(t, os.WriteFile(file, []byte(key.String()+"\r\n"), 0o600))

	return key, file
}

func secret(name string, data map[string][]byte) *corev1.Secret {
	return &corev1.Secret{
		TypeMeta:   metav1.TypeMeta{APIVersion: "v1", Kind: "Secret"},
		ObjectMeta: metav1.ObjectMeta{Namespace: "data", Name: name},
		Data:       data,
	}
}

func newLostClusterFixture(t *testing.T) lostClusterFixture {
	t.Helper()
	memory := s3mem.New()
	must(t, memory.CreateBucket("sql"))
	server := httptest.NewServer(gofakes3.New(memory).Server())
	t.Cleanup(server.Close)
	at := backup.Location{S3: &backup.S3{Bucket: "sql", Endpoint: server.URL, Region: "us-east-1"}}
	s, err := cloud.Open(at, backup.Credentials{For: at, AccessKeyID: "id", SecretAccessKey: "hush"})
	must(t, err)

	r := lostClusterFixture{
		t:   t,
		API: clitest.Start(t),
		flags: " --restore-from s3://sql --restore-region us-east-1 --restore-secret keys --restore-endpoint " +
			server.URL,
	}
	r.key, r.keyFile = keyFile(t)
	for id, old := range map[string]time.Duration{"demo-older1": 72 * time.Hour, "demo-newer1": 24 * time.Hour} {
		start := time.Now().Add(-old - time.Minute)
		a, err := archivetest.Fill(t.Context(), s, archivetest.Shape{
			ID:          id,
			Start:       start,
			Days:        1,
			Databases:   2,
			LogInterval: 12 * time.Hour,
		}, 2)
		must(t, err)
		data, err := serverset.Encode(serverset.Set{
			Recipient: r.key.Recipient().String(),
			Logins: []ag.Login{
				{Name: "web", Kind: ag.LoginSQL, Roles: []string{"ops"}},
				{
					Name:        "ops",
					Kind:        ag.LoginRole,
					Permissions: []ag.ServerPermission{{State: "GRANT", Name: "CONTROL SERVER"}},
				},
			},
		}, serverset.Secrets{Jobs: []ag.Job{{}}})
		must(t, err)
		_, err = a.PutServer(t.Context(), start, data)
		must(t, err)
	}

	r.Add(t, secret("keys", map[string][]byte{
		backup.KeyAccessKeyID:     []byte("id"),
		backup.KeySecretAccessKey: []byte("hush"),
	}))

	return r
}

// create runs the verb, and checks its exit code and what it prints.
func (r lostClusterFixture) create(args string, code exit.Code, says ...string) string {
	r.t.Helper()
	flags := genericclioptions.NewConfigFlags(true)
	flags.KubeConfig = new(r.Kubeconfig(r.t, r.t.TempDir(), "data"))
	streams, _, out, errOut := iostreams.Test()
	cmd := New(factory.New(flags, "kubectl mssql"), streams)
	cmd.SilenceErrors = true
	cmd.SilenceUsage = true
	cmd.SetArgs(strings.Fields("ag demo --accept-eula" + r.flags + " " + args))

	err := cmd.ExecuteContext(r.t.Context())
	text := errOut.String() + out.String()
	if err != nil {
		text += err.Error() + hint(err)
	}

	r.t.Log(text)

	for _, want := range says {
		if exit.Of(err) != code ||
			!strings.Contains(text, want) ||
			strings.Contains(text, "AGE-SECRET-KEY-1"+r.key.String()[16:]) {
			r.t.Errorf("%s: got exit code %d, want %d and %q", args, exit.Of(err), code, want)
		}
	}

	return text
}

func TestRestore_CatchesMistakesBeforeAnythingIsCreated(t *testing.T) {
	t.Parallel()
	r := newLostClusterFixture(t)
	_, other := keyFile(t)
	r.create("--recovery-key-file "+other, exit.Refused, "does not open archive demo-newer1",
		r.key.Recipient().String())
	r.create("--recovery-key-file "+r.key.String(), exit.Usage, syscall.ENOENT.Error())
	r.create("--restore-archive demo-typo", exit.NotFound, "demo-newer1 (data/demo")
	r.create("--restore-archive demo-older1", exit.Refused, "--restore-archive demo-newer1",
		"--restore-ignore-archive demo-newer1")
	r.create("--restore-at 2999-01-01T00:00Z", exit.Usage, "in the future")
	r.create("--restore-archive demo-newer1 --restore-at 2001-01-01T00:00Z", exit.Refused, "before the first backup")
	r.create("--restore-database typo", exit.NotFound, "it has db0, db1")
	elsewhere := r
	elsewhere.flags = strings.Replace(r.flags, "s3://sql", "s3://other", 1)
	elsewhere.create("", exit.NotFound, "no bucket other")
	r.create("--restore-jobs Enabled", exit.Usage, "only with the recovery key")

	if w := r.Writes(); len(w) > 0 {
		t.Errorf("written: %v", w)
	}

	r.create("--restore-archive demo-older1 --restore-ignore-archive demo-newer1 --dry-run=server -o yaml", exit.OK,
		"from archive demo-older1", "random passwords", "ignore-newer-archive: demo-newer1", "    archive: demo-older1")
}

// answers makes the operator report a status as soon as the group exists.
func (r lostClusterFixture) answers(status string) {
	r.React(func(verb string, u *unstructured.Unstructured) {
		var s map[string]any
		if u.GetKind() != "Secret" && yaml.Unmarshal([]byte(status), &s) == nil {
			u.Object["status"] = s
		}
	})
}

func TestRestore_ShowsThePlanStoresTheKeyAndWaits(t *testing.T) {
	t.Parallel()
	r := newLostClusterFixture(t)
	r.answers(
		`{phase: Healthy, restore: {phase: Done, reason: ServerRestored, archive: demo-newer1, restoredDatabases: 2, notes: [a note]}}`,
	)
	r.create("--recovery-key-file "+r.keyFile+" --backup-store s3://sql --backup-secret keys -v", exit.OK,
		"from archive demo-newer1", "1 login, 1 job (disabled)",
		"Admins     web\n", "db1 ", "secret/demo-recovery created", "restored 2 databases", "a note", "demo is healthy")

	name, _, _ := unstructured.NestedString(
		r.Get(groups, "data", "demo").Object, "spec", "restoreFrom", "recoveryKeySecretRef", "name",
	)
	if r.Get("secrets", "data", name) == nil {
		t.Errorf("the group names Secret %q", name)
	}
}

func TestRestore_ShowsWhatHoldsItUp(t *testing.T) {
	t.Parallel()
	r := newLostClusterFixture(t)
	r.answers(`{phase: Restoring, restore: {phase: Running, reason: RestoringServer, databases: [` +
		`{name: db0, state: Restoring, percent: 12, message: "trying again: 503 SlowDown"}]}}`)
	r.create("--recovery-key-file "+r.keyFile+" --timeout 2s", exit.Timeout, "db0 12% · trying again: 503 SlowDown")
}

func TestRestore_KeepsAnotherKeyAndStopsForAPerson(t *testing.T) {
	t.Parallel()
	r := newLostClusterFixture(t)
	other, _ := keyFile(t)
	r.Add(t, secret("demo-recovery", map[string][]byte{"key": []byte(other.String())}))
	r.answers(`{phase: Pending, restore: {phase: Running, reason: RestoreIncomplete, message: but not db0}}`)
	r.create("--recovery-key-file "+r.keyFile+" --backup-store s3://sql --backup-secret keys",
		exit.Refused, "secret/demo-restore-key created", "but not db0")
}

func TestRestore_NamesBothWaysOnIfTheVolumesHadData(t *testing.T) {
	t.Parallel()
	r := newLostClusterFixture(t)
	r.answers(`{phase: Pending, restore: {phase: Skipped, reason: RestoreSkipped, message: demo-0 has data}}`)
	r.create("--recovery-key-file "+r.keyFile, exit.Conflict,
		"nothing is restored: demo-0 has data", "choose another name", "delete it and its PVCs")
}

func TestRestore_EncryptsAtOnceOnlyWithTheKeyThatTheUserHas(t *testing.T) {
	t.Parallel()
	r := newLostClusterFixture(t)
	const flags = " --backup-store s3://sql --backup-secret keys --encrypt-backups --dry-run=server -o yaml"
	r.create("--restore-follow"+flags, exit.OK, "NO BACKUPS", "encryption: true")

	if text := r.create(
		"--recovery-key-file "+r.keyFile+flags, exit.OK, "encryption: true",
	); strings.Contains(text, "NO BACKUPS") {
		t.Error("it asks to save the key that came from a file")
	}
}

func TestRestore_FromEncryptedBackups_GoesOnEncryptingIfItCan(t *testing.T) {
	t.Parallel()

	for _, c := range []struct {
		edition                  string
		ignores, encrypts, warns bool
	}{
		{edition: "Developer", encrypts: true},
		{edition: "Developer", ignores: true},
		{edition: "Express", warns: true},
	} {
		streams, _, _, errOut := iostreams.Test()
		o := &options{streams: streams}
		o.settings.Edition = c.edition
		o.settings.Backup = &v1alpha1.BackupSpec{IgnoreSourceEncryption: c.ignores}
		o.inheritEncryption()

		if o.settings.Backup.Encryption != c.encrypts || (errOut.Len() > 0) != c.warns {
			t.Errorf("%+v: encryption is %t: %s", c, o.settings.Backup.Encryption, errOut)
		}
	}
}

func TestRestore_ThePlanIsShortAndHidesNoLoss(t *testing.T) {
	t.Parallel()

	plan := serverplan.Plan{Archive: "demo-k3v9x2", Until: time.Now(), Notes: []string{"hr is not restored"}}
	for i := range 30 {
		plan.Databases = append(plan.Databases, serverplan.Database{Name: fmt.Sprint("db", i), Until: plan.Until})
	}

	plan.Databases[25].Until, plan.Databases[26].Failure = plan.Until.Add(-time.Hour), "a backup is damaged"
	for _, verbose := range []bool{false, true} {
		streams, _, _, errOut := iostreams.Test()
		o := &options{
			factory: factory.New(genericclioptions.NewConfigFlags(true), "m"),
			streams: streams,
			verbose: verbose,
		}
		o.settings.RestoreFrom = &v1alpha1.ServerRestoreFrom{
			Store: v1alpha1.StoreSpec{S3: &v1alpha1.S3StoreSpec{Bucket: "sql"}},
		}
		must(t, o.printPlan(plan, serverplan.Objects{}))

		text := errOut.String()
		for part, want := range map[string]bool{
			"db25":                    true,
			"db26 cannot be restored": true,
			"hr is not restored":      true,
			"db29":                    verbose,
			"-v lists":                !verbose,
		} {
			if strings.Contains(text, part) != want || (!verbose && iostreams.Rows(text, 120) > 10) {
				t.Errorf("-v is %v; want %q: %v, in\n%s", verbose, part, want, text)
			}
		}
	}
}

func TestRestore_BacksUpToTheSameStore(t *testing.T) {
	t.Parallel()
	r := newLostClusterFixture(t)

	spec := func(args string) (s v1alpha1.SQLServerAvailabilityGroupSpec) {
		var g v1alpha1.SQLServerAvailabilityGroup
		must(t, yaml.Unmarshal([]byte(r.create("--backup-same-store --dry-run=client "+args, exit.OK, "backup:")), &g))

		return g.Spec
	}
	s := spec("--restore-addressing-style Path --restore-ca-configmap ca/root --backup-retention-days 9")
	if !s.Backup.Managed() || !reflect.DeepEqual(*s.Backup.Store, s.RestoreFrom.Store) || s.Backup.RetentionDays != 9 {
		t.Errorf("got %+v from %+v", s.Backup, s.RestoreFrom)
	}

	s = spec("--backup-if-archive-exists Wait --backup-recovery-key-secret own")
	if s.Backup.IfArchiveExists != v1alpha1.IfArchiveExistsWait || s.Backup.RecoveryKeySecret("demo") != "own" {
		t.Errorf("got %+v", s.Backup)
	}

	r.create("--backup-same-store --dry-run=client --backup-if-archive-exists restore", exit.Usage, "use Restore, Wait")

	s = spec("--backup-secret writer")
	if s.Backup.Store.S3.CredentialsSecretRef.Name != "writer" ||
		s.RestoreFrom.Store.S3.CredentialsSecretRef.Name != "keys" {
		t.Errorf("got %+v from %+v", s.Backup.Store.S3, s.RestoreFrom.Store.S3)
	}

	r.create("--backup-same-store --dry-run=server --encrypt-backups --recovery-key-file "+r.keyFile+" -o yaml",
		exit.OK,
		"Backups    go to a new archive in s3://sql",
		"demo-newer1 is only read", "name: demo-recovery", "encryption: true")

	for _, flag := range []string{
		"store=s3://other", "endpoint=https://s3.example.com", "region=eu-west-1", "addressing-style=Path",
		"ca-configmap=ca",
	} {
		name, _, _ := strings.Cut(flag, "=")
		r.create("--backup-same-store --backup-"+flag, exit.Usage,
			"--backup-same-store must not be combined with --backup-"+name)
	}

	r.create("--backup-same-store --backup-mode External", exit.Usage,
		"--backup-same-store has no effect with the backup mode External")
	r.create("--backup-same-store --restore-secret demo-recovery", exit.Usage,
		"the operator writes Secret demo-recovery itself")
	r.create("--backup-same-store=false --dry-run=server", exit.OK,
		"Backups    none; to back up to this store, add --backup-same-store")
	r.flags = " --restore-from https://acme.blob.core.windows.net/sql/prod"

	s = spec("")
	if !reflect.DeepEqual(*s.Backup.Store, s.RestoreFrom.Store) {
		t.Errorf("got %+v", s.Backup.Store)
	}

	if text := r.create("--backup-same-store --edition Express --dry-run=client",
		exit.Unexpected, "--backup-store=https://acme"); strings.Contains(text, "--backup-same-store") {
		t.Error("the commands for an instance contradict themselves")
	}

	r.create("--backup-same-store --restore-region eu-west-1", exit.Usage,
		"--restore-region and --restore-addressing-style are for S3")
	r.flags = ""
	r.create("--backup-same-store", exit.Usage, "--backup-same-store needs --restore-from")
}

func TestRestore_WithoutBackupsNamesItsStoreInTheHint(t *testing.T) {
	t.Parallel()
	r := newLostClusterFixture(t)
	r.create("--wait=false", exit.OK,
		"backup configure demo --backup-store s3://sql --backup-endpoint http://127.0.0.1:",
		"--backup-region us-east-1 --backup-secret keys -n data")
}

func TestRestore_PrintsANoteOnce(t *testing.T) {
	t.Parallel()

	const note = "a forced failover may have lost commits"
	streams, _, out, errOut := iostreams.Test()
	o := &options{factory: factory.New(genericclioptions.NewConfigFlags(true), "m"), streams: streams}
	o.settings.RestoreFrom = &v1alpha1.ServerRestoreFrom{
		Store: v1alpha1.StoreSpec{S3: &v1alpha1.S3StoreSpec{Bucket: "sql"}},
	}

	must(t, o.printPlan(serverplan.Plan{Notes: []string{note}}, serverplan.Objects{}))
	o.reportRestored((&change.Call{Factory: o.factory, Streams: streams}).StartProgress(&change.Result{}),
		&v1alpha1.ServerRestoreStatus{
			Notes: []string{note},
		})

	if text := out.String() + errOut.String(); strings.Count(text, note) != 1 {
		t.Errorf("it prints %s", text)
	}
}

func TestRestore_PrintsTheNotesIfOnlyTheClusterHasTheKey(t *testing.T) {
	t.Parallel()

	streams, _, _, errOut := iostreams.Test()
	o := &options{factory: factory.New(genericclioptions.NewConfigFlags(true), "m"), streams: streams}
	o.settings.RestoreFrom = &v1alpha1.ServerRestoreFrom{
		Store:                v1alpha1.StoreSpec{S3: &v1alpha1.S3StoreSpec{Bucket: "sql"}},
		RecoveryKeySecretRef: &v1alpha1.SecretReference{Name: "key"},
	}
	must(t, o.printPlan(serverplan.Plan{Notes: []string{"a note"}}, serverplan.Objects{}))

	if !strings.Contains(errOut.String(), "a note") {
		t.Errorf("got %s", errOut)
	}
}
