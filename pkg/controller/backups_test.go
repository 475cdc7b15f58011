package controller

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"filippo.io/age"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/group"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

const withStore = `{"spec":{"backup":{"store":{"s3":{"bucket":"sql","credentialsSecretRef":{"name":"keys"}}}}}}`

// groupWithBackups is the running group "shop", whose instance managers report on the policy that they are given.
type groupWithBackups struct {
	apiServer
	t      *testing.T
	ns     string
	r      *group.Reconciler
	events *recorder
	writes *writeLog
	clock  *clocktesting.FakeClock
	// contested is the archive for which the instance managers want a new one.
	contested string
	// adjust changes what an instance manager reports. It can be nil.
	adjust func(*ag.Replica)
}

func newGroupWithBackups(t *testing.T) *groupWithBackups {
	t.Helper()
	a := needAPIServer(t)
	l := &groupWithBackups{apiServer: a, t: t, ns: a.namespace(t), clock: clocktesting.NewFakeClock(time.Now())}
	a.running(t, l.ns, "")
	a.createSecret(t, l.ns, "keys", map[string]string{
		backup.KeyAccessKeyID:     "id",
		backup.KeySecretAccessKey: "first-key\n",
	})
	l.restart()

	return l
}

// restart replaces the operator with a new process.
func (l *groupWithBackups) restart() {
	var cli client.Client
	cli, l.writes = l.logged(l.t)
	l.r, l.events = groupReconciler(cli, cli, &fakeEngine{answer: func(ag.Key) (agops.Report, error) {
		report := healthyReport("shop-0")
		for i := range report.Snapshot.Replicas {
			s := &backup.Summary{Mode: backup.ModeExternal, Known: true}
			if p := l.policy(); p != nil {
				s.Mode = p.Mode
				s.Archive = p.Archive
				s.NeedsNewArchive = p.Archive == l.contested
			}

			if i == 0 {
				s.Databases, s.Until = 1, l.clock.Now()
			}

			report.Snapshot.Replicas[i].Manager = ag.ManagerStatus{
				Reach:   ag.ReachOK,
				Level:   ag.ManagerLevel,
				Archive: s,
			}
			if l.adjust != nil {
				l.adjust(&report.Snapshot.Replicas[i])
			}
		}

		return report, nil
	}})
	l.r.Clock = l.clock
}

func (l *groupWithBackups) settle() {
	l.t.Helper()
	l.clock.Step(20 * time.Second)
	pass(l.t, l.r, l.ns, "shop", 2)
}

func (l *groupWithBackups) change(patch string) {
	l.t.Helper()
	l.patch(l.t, l.group(l.t, l.ns, "shop"), patch)
	l.settle()
}

func (a apiServer) backupPolicy(t *testing.T, ns string) *backup.Policy {
	t.Helper()
	return a.managerConfig(t, ns).Backup
}

func (a apiServer) managerConfig(t *testing.T, ns string) config.Config {
	t.Helper()

	var m corev1.ConfigMap
	if err := a.cli.Get(t.Context(), client.ObjectKey{
		Namespace: ns,
		Name:      v1alpha1.ConfigMapName("shop"),
	}, &m); err != nil {
		t.Fatal(err)
	}

	c, err := config.Parse([]byte(m.Data[config.Key]))
	if err != nil {
		t.Fatal(err)
	}

	return c
}

func (l *groupWithBackups) policy() *backup.Policy { return l.backupPolicy(l.t, l.ns) }

func (l *groupWithBackups) credentials() (c backup.Credentials) {
	l.t.Helper()

	if err := json.Unmarshal(l.secret(l.t, l.ns, "shop-backup").Data[backup.CredentialsFile], &c); err != nil {
		l.t.Fatal(err)
	}

	return c
}

func (l *groupWithBackups) revision() string {
	return l.pod(l.t, l.ns, "shop-1").Annotations[v1alpha1.AnnotationBackupRevision]
}

func (l *groupWithBackups) expect(kind, reason, says string) {
	l.t.Helper()

	if c := l.condition(l.t, l.ns, kind); c.Reason != reason || !strings.Contains(c.Message, says) {
		l.t.Errorf("%s: got %s: %s\nwant %s: %s", kind, c.Reason, c.Message, reason, says)
	}
}

func (l *groupWithBackups) count(event string) int {
	return len(slices.DeleteFunc(l.events.all(), func(line string) bool { return !strings.Contains(line, event) }))
}

func TestTheBackupPolicyReachesThePodsWithoutARestart(t *testing.T) {
	t.Parallel()

	l := newGroupWithBackups(t)
	if l.policy() != nil || l.revision() != "" || l.secret(t, l.ns, "shop-recovery") != nil {
		t.Fatal("a group without spec.backup has something of it")
	}

	l.change(withStore)
	p := l.policy()

	key := l.secret(t, l.ns, "shop-recovery")
	identity, err := age.ParseX25519Identity(string(key.Data[v1alpha1.RecoveryKeyPrivate]))
	if err != nil || p.Recipient != identity.Recipient().String() || len(key.OwnerReferences) > 0 {
		t.Errorf("the recovery key: %v, recipient %s, owners %v", err, p.Recipient, key.OwnerReferences)
	}

	if c := l.credentials(); p.LogIntervalSeconds != 300 ||
		c.SecretAccessKey != "first-key" ||
		c.For.S3.Bucket != "sql" {
		t.Errorf("%+v, %v", p, c)
	}

	l.expect(v1alpha1.ConditionBackupsHealthy, v1alpha1.ReasonAsExpected, "no backup to Amazon S3 is overdue")
	l.writes.take()
	l.settle()

	if sent := l.writes.take(); len(sent) > 0 {
		t.Errorf("written at rest: %v", sent)
	}

	before := l.revision()
	l.patch(t, l.secret(t, l.ns, "keys"), `{"stringData":{"AWS_SECRET_ACCESS_KEY":"second-key"}}`)
	l.change(`{"spec":{"backup":{"fullSchedule":"0 25 * * *","retentionDays":7}}}`)
	l.expect(v1alpha1.ConditionConfigured, v1alpha1.ReasonInvalidSpec, "spec.backup.fullSchedule")

	if l.policy().RetentionDays != 30 || l.credentials().SecretAccessKey != "second-key" || l.revision() == before {
		t.Errorf("the last valid policy must stay and get the new key: %+v", l.policy())
	}

	l.change(`{"spec":{"backup":null}}`)

	if l.policy() != nil || l.secret(t, l.ns, "shop-backup") != nil || l.secret(t, l.ns, "shop-recovery") == nil {
		t.Error("the policy and the credentials must go, and the recovery key must stay")
	}

	l.deleteSecret(t, l.ns, "shop-recovery")
	l.change(withStore)

	if now := l.policy(); now.Archive != p.Archive ||
		now.Recipient == p.Recipient ||
		l.count("Warning RecoveryKeyReplaced") != 1 {
		t.Errorf("%+v\n%q", now, l.events.all())
	}

	if l.count(v1alpha1.EventPodReplaced)+l.count("-key") > 0 {
		t.Errorf("a pod was replaced, or an event has a key: %q", l.events.all())
	}

	l.expect(v1alpha1.ConditionRollingChange, v1alpha1.ReasonRolloutComplete, "")
}

func TestAFaultInTheBackupSpecIsNamedAndHoldsUpNothing(t *testing.T) {
	t.Parallel()

	a := needAPIServer(t)
	keys := map[string]string{backup.KeyAccessKeyID: "id", backup.KeySecretAccessKey: "key"}
	for says, c := range map[string]struct{ s3, more, secret string }{
		"Secret gone does not exist":         {s3: "credentialsSecretRef: {name: gone}"},
		"holds no certificate":               {s3: "caConfigMapRef: {name: ca}"},
		"ConfigMap ca has no key other":      {s3: "caConfigMapRef: {name: ca, key: other}"},
		`has a folder named ".."`:            {s3: "prefix: a/../b"},
		"not a valid public key":             {more: "recoveryPublicKey: age1" + strings.Repeat("q", 58)},
		"such as shop-backup-keys":           {s3: "credentialsSecretRef: {name: shop-backup}", secret: "shop-backup"},
		"does not overwrite yours":           {secret: "shop-backup"},
		"Secret shop-recovery has no recove": {secret: "shop-recovery"},
	} {
		ns := a.namespace(t)
		if c.secret != "" {
			a.createSecret(t, ns, c.secret, keys)
		}

		for _, o := range []client.Object{
			&corev1.ConfigMap{
				ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "ca"},
				Data:       map[string]string{"ca.crt": "text"},
			},
			object(t,
				"kind: SQLServerInstance\nmetadata: {name: shop}\nspec: {acceptEula: \"Y\", backup: {store: {s3: "+
					"{bucket: sql, "+c.s3+"}}, ifArchiveExists: StartEmpty, "+c.more+"}}", ns),
		} {
			if err := a.cli.Create(t.Context(), o); err != nil {
				t.Fatal(err)
			}
		}

		r, _ := instanceReconciler(a.cli, a.cli)
		pass(t, r, ns, "shop", 2)

		conditions := a.instance(t, ns, "shop").Status.Conditions
		if got := status.FindCondition(conditions,
			v1alpha1.ConditionConfigured); got.Reason != v1alpha1.ReasonInvalidSpec ||
			!strings.Contains(got.Message, says) {
			t.Errorf("%s: got %s: %s", says, got.Reason, got.Message)
		}

		if len(a.pods(t, ns)) != 1 ||
			a.backupPolicy(t, ns) != nil ||
			status.FindCondition(conditions, v1alpha1.ConditionBackupsHealthy).Status != metav1.ConditionFalse {
			t.Errorf("%s: want a pod, no policy, and backups that are not healthy", says)
		}

		if c.secret != "" && len(a.secret(t, ns, c.secret).Data) != len(keys) {
			t.Errorf("%s: the user's Secret was changed", says)
		}

		if strings.HasPrefix(c.more, "recoveryPublicKey") && a.secret(t, ns, "shop-recovery") != nil {
			t.Error("a recovery key was created although the spec names one")
		}
	}
}

func TestAConflictStartsOneNewArchiveThatThePVCsRemember(t *testing.T) {
	t.Parallel()
	l := newGroupWithBackups(t)
	l.change(withStore)
	first := l.policy().Archive
	l.contested = first
	l.settle()
	l.settle()

	second := l.policy().Archive
	if second == first || l.count("Warning ArchiveStarted") != 1 {
		t.Fatalf("%s, %s: %q", first, second, l.events.all())
	}

	// Only the PVCs are left, as when the group is recreated.
	if err := l.cli.Status().Patch(t.Context(), l.group(t, l.ns, "shop"),
		client.RawPatch("application/merge-patch+json", []byte(`{"status":{"backup":null}}`))); err != nil {
		t.Fatal(err)
	}

	l.patch(
		t,
		&corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: l.ns, Name: v1alpha1.ConfigMapName("shop")}},
		`{"data":{"instance.json":`+l.configWithoutPolicy()+`}}`,
	)
	l.restart()
	l.settle()

	if s := l.group(t, l.ns, "shop").Status.Backup; s.Archive != second ||
		!slices.Equal(s.EarlierArchives, []string{first}) {
		t.Errorf("%+v", s)
	}

	l.expect(v1alpha1.ConditionBackupsHealthy, v1alpha1.ReasonBackupConflict, second)
	l.clock.Step(25 * time.Hour)
	l.settle()
	l.expect(v1alpha1.ConditionBackupsHealthy, v1alpha1.ReasonAsExpected, "")
}

// configWithoutPolicy returns the group's configuration file as a JSON string.
func (l *groupWithBackups) configWithoutPolicy() string {
	text, err := config.ForGroup(l.group(l.t, l.ns, "shop"), 0).Encode()
	if err != nil {
		l.t.Fatal(err)
	}

	quoted, _ := json.Marshal(text)

	return string(quoted)
}

func TestNoManagerIsToldAnArchiveThatNoPVCRecords(t *testing.T) {
	t.Parallel()
	l := newGroupWithBackups(t)
	l.r.Client.Client = claimsRefused{l.r.Client.Client}
	l.change(withStore)

	if p := l.policy(); p != nil {
		t.Errorf("the instance managers have archive %s", p.Archive)
	}

	l.expect(v1alpha1.ConditionBackupsHealthy, v1alpha1.ReasonBackupsFailing, "PVC "+desired.DataClaimName("shop-0"))
}

type claimsRefused struct{ client.Client }

func (c claimsRefused) Patch(ctx context.Context, o client.Object, p client.Patch, opts ...client.PatchOption) error {
	if _, claim := o.(*corev1.PersistentVolumeClaim); claim {
		return context.DeadlineExceeded
	}

	return c.Client.Patch(ctx, o, p, opts...)
}

type taskFunc func(context.Context, ag.Task) (ag.TaskAnswer, error)

func (f taskFunc) Task(ctx context.Context, _ ag.Key, _ string, _ ag.Pod, t ag.Task) (ag.TaskAnswer, error) {
	return f(ctx, t)
}

func requestPatch(id string, kind v1alpha1.RequestKind) string {
	text, _ := json.Marshal(v1alpha1.Request{ID: id, Kind: kind}.String())
	return `{"metadata":{"annotations":{"` + v1alpha1.AnnotationRequest + `":` + string(text) + `}}}`
}

func TestABackupRequestSurvivesARestartAndYieldsToAFailover(t *testing.T) {
	t.Parallel()
	l := newGroupWithBackups(t)
	expect := func(id, result string) {
		t.Helper()

		if last := l.group(t, l.ns, "shop").Status.LastRequest; last == nil || last.ID != id || last.Result != result {
			t.Fatalf("got %+v, want %s %s", last, id, result)
		}
	}
	l.change(requestPatch("b0", v1alpha1.RequestBackup))
	expect("b0", v1alpha1.RequestRefused)
	l.change(withStore)

	// An instance manager that does not answer at all: the passes finish without it.
	release := make(chan struct{})
	l.r.Phases.Backups.Tasks = taskFunc(func(context.Context, ag.Task) (ag.TaskAnswer, error) {
		<-release
		return ag.TaskAnswer{State: ag.TaskRunning}, nil
	})
	l.change(requestPatch("b1", v1alpha1.RequestBackup))
	expect("b1", v1alpha1.RequestRunning)
	l.expect(v1alpha1.ConditionConfigured, v1alpha1.ReasonAsExpected, "")
	l.change(requestPatch("f1", v1alpha1.RequestFailover))
	expect("b1", v1alpha1.RequestCancelled)
	l.change(requestPatch("b2", v1alpha1.RequestBackup))
	close(release)
	l.r.Phases.Backups.Wait()

	l.restart()
	var sent atomic.Int32

	l.r.Phases.Backups.Tasks = taskFunc(func(_ context.Context, task ag.Task) (ag.TaskAnswer, error) {
		if sent.Add(1); task.ID != "backup/b2/4" || task.Epoch != 4 || task.Kind != ag.TaskBackup {
			t.Errorf("%+v", task)
		}

		return ag.TaskAnswer{State: ag.TaskDone}, nil
	})
	for range 3 {
		l.settle()
		l.r.Phases.Backups.Wait()
	}

	expect("b2", v1alpha1.RequestDone)

	if sent.Load() != 1 || l.count("Normal BackedUp") != 1 {
		t.Errorf("%d tasks; %q", sent.Load(), l.events.all())
	}
}

func TestAnInstanceIsBackedUpOnRequest(t *testing.T) {
	t.Parallel()

	a := needAPIServer(t)
	ns := a.namespace(t)
	if err := a.cli.Create(t.Context(), object(t,
		"kind: SQLServerInstance\nmetadata: {name: shop}\nspec: {acceptEula: \"Y\", backup: {store: {s3: "+
			"{bucket: sql}}, ifArchiveExists: StartEmpty}}", ns)); err != nil {
		t.Fatal(err)
	}

	r, _ := instanceReconciler(a.cli, a.cli)
	pass(t, r, ns, "shop", 2)
	a.run(t, ns, "shop-0", a.node(t, "boot-1", true))
	a.podStatus(t, a.pod(t, ns, "shop-0"), func(s *corev1.PodStatus) { s.PodIP = "127.0.0.1" })
	archive := a.backupPolicy(t, ns).Archive
	r.Manager = func(context.Context, ag.Key, string, ag.Pod) (ag.ManagerStatus, error) {
		return ag.ManagerStatus{
			Reach:   ag.ReachOK,
			Level:   ag.ManagerLevel,
			Archive: &backup.Summary{Mode: backup.ModeManaged, Archive: archive, Known: true, Databases: 1},
		}, nil
	}
	r.Phases.Backups.Tasks = taskFunc(func(context.Context, ag.Task) (ag.TaskAnswer, error) {
		return ag.TaskAnswer{State: ag.TaskDone}, nil
	})
	a.patch(t, a.instance(t, ns, "shop"), requestPatch("b1", v1alpha1.RequestBackup))
	pass(t, r, ns, "shop", 1)
	r.Phases.Backups.Wait()
	pass(t, r, ns, "shop", 1)

	s := a.instance(t, ns, "shop").Status
	if s.LastRequest.Result != v1alpha1.RequestDone || s.Backup.Archive != archive ||
		status.FindCondition(s.Conditions, v1alpha1.ConditionBackupsHealthy).Status != metav1.ConditionTrue {
		t.Errorf("%+v, %+v, %+v", s.LastRequest, s.Backup, s.Conditions)
	}
}
