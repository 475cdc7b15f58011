package controller

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"filippo.io/age"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/login"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/serverrestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

const fromArchive = "restoreFrom: {store: {s3: {bucket: sql}}, archive: shop-k3v9x2, recoveryKeySecretRef: {name: " +
	"key}}, backup: {store: {s3: {bucket: sql}}}"

// restoringServer is the new server "shop", whose instance managers report what the test sets.
type restoringServer struct {
	apiServer
	t       *testing.T
	ns, key string
	object  client.Object
	server  reconcile.Reconciler
	restore *serverrestore.Reconciler
	events  *recorder
	// reports is by replica and step. tasks has the last one of each.
	reports map[string]backup.RecoveryReport
	tasks   map[string]ag.RecoverTask
	// passwords come with each report.
	passwords map[string]ag.Password
}

func newRestoringServer(t *testing.T, kind, spec string) *restoringServer {
	t.Helper()
	a := needAPIServer(t)
	key, _ := age.GenerateX25519Identity()
	l := &restoringServer{
		apiServer: a,
		t:         t,
		ns:        a.namespace(t),
		key:       key.String(),
		reports:   map[string]backup.RecoveryReport{},
		tasks:     map[string]ag.RecoverTask{},
	}
	instances, events := instanceReconciler(a.cli, a.cli)
	l.object = &v1alpha1.SQLServerInstance{}
	l.server = instances

	l.events = events
	l.restore = &serverrestore.Reconciler{Client: instances.Client, Tasks: l}
	if kind == desired.KindGroup {
		l.object = &v1alpha1.SQLServerAvailabilityGroup{}
		spec = spec + ", replicas: [{}, {}]"
		l.server, _ = groupReconciler(a.cli, a.cli, &fakeEngine{})
	}

	a.createSecret(t, l.ns, "key", map[string]string{"key": l.key})

	if err := a.cli.Create(t.Context(), object(
		t, fmt.Sprintf("kind: %s\nmetadata: {name: shop}\nspec: {acceptEula: \"Y\", %s}", kind, spec), l.ns,
	)); err != nil {
		t.Fatal(err)
	}

	l.step()

	node := a.node(t, "boot-1", true)
	for _, pod := range a.pods(t, l.ns) {
		a.run(t, l.ns, pod.Name, node)
		a.podStatus(t, a.pod(t, l.ns, pod.Name), func(s *corev1.PodStatus) {
			s.PodIP = "10.0.0.1"
			s.PodIPs = []corev1.PodIP{{IP: "10.0.0.1"}}
		})
	}

	return l
}

// Task implements tasks.Sender.
func (l *restoringServer) Task(
	_ context.Context,
	_ ag.Key,
	replica string,
	_ ag.Pod,
	t ag.Task,
) (ag.TaskAnswer, error) {
	if t.Recover == nil {
		l.t.Errorf("the task %s was sent during the restore", t.Kind)
		return ag.TaskAnswer{}, errors.New("refused")
	}

	name := replica + " " + string(t.Recover.Step)
	l.tasks[name] = *t.Recover
	if r, ok := l.reports[name]; ok {
		return ag.TaskAnswer{State: ag.TaskRunning, Recovery: &r, Passwords: l.passwords}, nil
	}

	return ag.TaskAnswer{}, errors.New("connection refused")
}

func (l *restoringServer) step() {
	l.t.Helper()
	reflect.ValueOf(l.object).Elem().SetZero()

	if _, err := l.restore.Pass(l.t.Context(), client.ObjectKey{Namespace: l.ns, Name: "shop"}, l.object); err != nil {
		l.t.Fatal(err)
	}

	pass(l.t, l.server, l.ns, "shop", 2)
}

// expect takes a step, and checks the condition Restored and whether the server is open.
func (l *restoringServer) expect(open bool, reason string, says ...string) {
	l.t.Helper()
	l.step()
	var conditions []metav1.Condition

	var service corev1.Service
	var text []byte
	if _, ok := l.object.(*v1alpha1.SQLServerInstance); ok {
		i := l.instance(l.t, l.ns, "shop")
		conditions, service.Name = i.Status.Conditions, i.ServiceName()
		text, _ = json.Marshal(i)
	} else {
		g := l.group(l.t, l.ns, "shop")
		conditions, service.Name = g.Status.Conditions, g.ListenerName()
		if p, err := kubestore.PolicyFromGroup(g); err != nil || p.Restoring == open {
			l.t.Errorf("the engine's policy: %+v, %v", p, err)
		}
	}

	c := status.FindCondition(conditions, v1alpha1.ConditionRestored)
	for _, want := range append(says, "") {
		if c.Reason != reason || !strings.Contains(c.Message, want) || (c.Status == metav1.ConditionTrue) != open {
			l.t.Fatalf("got %s %s: %s\nwant %s: %s", c.Status, c.Reason, c.Message, reason, want)
		}
	}

	if err := l.cli.Get(l.t.Context(), client.ObjectKey{Namespace: l.ns, Name: service.Name}, &service); err != nil {
		l.t.Fatal(err)
	}

	ready := status.FindCondition(conditions, v1alpha1.ConditionReady)
	switch {
	case (service.Spec.Selector[v1alpha1.LabelRestored] == "") != open:
		l.t.Errorf("wrong selector: %s: selector %v, policy %+v, Ready %+v",
			reason, service.Spec.Selector, l.backupPolicy(l.t, l.ns), ready)
	case (l.backupPolicy(l.t, l.ns) != nil) != open:
		l.t.Errorf("wrong backup policy: %s: selector %v, policy %+v, Ready %+v",
			reason, service.Spec.Selector, l.backupPolicy(l.t, l.ns), ready)
	case !open && ready.Reason != reason:
		l.t.Errorf("wrong reason of Ready: %s: selector %v, policy %+v, Ready %+v",
			reason, service.Spec.Selector, l.backupPolicy(l.t, l.ns), ready)
	}

	if strings.Contains(string(text)+strings.Join(l.events.all(), ""), l.key) {
		l.t.Error("the recovery key is in the status or in an event")
	}
}

func restoring(stage backup.RecoveryStage, states ...backup.DatabaseState) backup.RecoveryReport {
	r := backup.RecoveryReport{
		Stage:   stage,
		Archive: "shop-k3v9x2",
		Until:   time.Date(2026, 12, 17, 14, 0, 0, 0, time.UTC),
		Started: time.Now(),
		Total:   len(states),
	}
	for i, s := range states {
		r.Databases = append(r.Databases, backup.RecoveredDatabase{
			Name:    fmt.Sprint("db", i),
			State:   s,
			Message: "its reason",
		})
		if s == backup.DatabaseRestored {
			r.Restored++
		}
	}

	return r
}

func obstacle(reason backup.ObstacleReason) backup.RecoveryReport {
	return backup.RecoveryReport{
		Stage:     backup.RecoveryPlanning,
		Archive:   "shop-newer1",
		Obstacles: []backup.Obstacle{{Reason: reason, Message: "it is wrong"}},
	}
}

func TestARecoveryWarnsOnceOfWhatItLacks(t *testing.T) {
	t.Parallel()

	const lack = "db0 lacks any commits after noon"

	report := restoring(backup.RecoveryRestoring, backup.DatabaseRestoring)
	report.Lacks = []string{lack}
	report.Notes = []string{"another note", lack}

	l := newRestoringServer(t, desired.KindInstance, fromArchive)
	for range 2 {
		report.Bytes++
		l.reports["shop-0 restore"] = report
		l.step()
	}

	if notes := l.instance(t, l.ns, "shop").Status.Restore.Notes; len(notes) != 2 || notes[0] != lack {
		t.Errorf("the notes are %q", notes)
	}

	if events := strings.Join(l.events.all(), "\n"); strings.Count(events, lack) != 1 {
		t.Errorf("the events are:\n%s", events)
	}
}

func TestAnInstanceStaysClosedUntilItsDataIsBack(t *testing.T) {
	t.Parallel()
	l := newRestoringServer(t, desired.KindInstance, fromArchive)
	l.expect(false, v1alpha1.ReasonRestoringServer, "waiting for the instance manager of shop-0")
	l.deleteSecret(t, l.ns, "key")
	l.expect(false, v1alpha1.ReasonServerRestoreBlocked, "kubectl create secret generic key")
	l.createSecret(t, l.ns, "key", map[string]string{"key": l.key})
	l.reports["shop-0 restore"] = obstacle(backup.ObstacleTime)
	l.expect(false, v1alpha1.ReasonServerRestoreBlocked, "it is wrong. Nothing was restored yet",
		"kubectl delete sqli shop")
	l.reports["shop-0 restore"] = obstacle(backup.ObstacleNewerArchive)
	l.expect(false, v1alpha1.ReasonNewerArchive, "restoreFrom.archive: shop-newer1", "ignore-newer-archive=shop-newer1")
	l.reports["shop-0 restore"] = restoring(backup.RecoveryRestoring, backup.DatabaseRestoring, backup.DatabaseWaiting)
	l.expect(false, v1alpha1.ReasonRestoringServer,
		"restoring 2 databases from archive shop-k3v9x2 to 2026-12-17T14:00:00Z")

	if phase := l.instance(t, l.ns, "shop").Status.Phase; phase != v1alpha1.PhaseRestoring {
		t.Errorf("the phase is %s", phase)
	}

	if err := l.cli.Create(t.Context(),
		object(t, "kind: SQLServerLogin\nmetadata: {name: web}\nspec: {serverRef: {name: shop}}", l.ns)); err != nil {
		t.Fatal(err)
	}

	pass(t, &login.Reconciler{
		Client:      l.cli,
		Live:        l.cli,
		Tasks:       l,
		Clock:       l.restore.Clock,
		NewPassword: func() (string, error) { return "Aa1!aaaaaa", nil },
	}, l.ns, "web", 1)

	l.reports["shop-0 restore"] = restoring(backup.RecoveryIncomplete, backup.DatabaseFailed, backup.DatabaseRestored)
	l.expect(false, v1alpha1.ReasonRestoreIncomplete, "but not db0 (db0: its reason)", `{"spec":{"restoreFrom":null}}`)
	l.patch(t, l.instance(t, l.ns, "shop"), `{"spec":{"restoreFrom":null}}`)
	l.expect(false, v1alpha1.ReasonRestoringServer, "waiting for the instance manager")
	l.reports["shop-0 finish"] = restoring(backup.RecoveryDone, backup.DatabaseFailed, backup.DatabaseRestored)
	l.expect(true, v1alpha1.ReasonServerRestored, "restored 1 database", "but not db0")
	clear(l.tasks)

	if l.step(); len(l.tasks) > 0 || l.instance(t, l.ns, "shop").Status.Phase != v1alpha1.PhaseRunning {
		t.Errorf("after the end: tasks %v, %+v", l.tasks, l.instance(t, l.ns, "shop").Status)
	}
}

func TestAGroupIsRestoredOnlyIfNoReplicaHasData(t *testing.T) {
	t.Parallel()
	l := newRestoringServer(t, desired.KindGroup, fromArchive)
	l.expect(false, v1alpha1.ReasonRestoringServer, "shop-1")
	l.reports["shop-1 check"] = backup.RecoveryReport{Stage: backup.RecoveryHasData}
	l.expect(true, v1alpha1.ReasonRestoreSkipped, "the volume of shop-1 has data already")

	if _, sent := l.tasks["shop-0 restore"]; sent {
		t.Error("the restore was started")
	}
}

func TestAGroupOpensOnceEveryReplicaHasTheCertificates(t *testing.T) {
	t.Parallel()
	l := newRestoringServer(t, desired.KindGroup, fromArchive)
	back := restoring(backup.RecoveryJoining, backup.DatabaseRestored)
	back.Certificates = 1
	l.reports["shop-1 check"], l.reports["shop-0 restore"] = backup.RecoveryReport{Stage: backup.RecoveryEmpty}, back
	l.expect(false, v1alpha1.ReasonRestoringServer, "shop-1")
	l.reports["shop-1 certificates"] = backup.RecoveryReport{Stage: backup.RecoveryDone}
	l.expect(true, v1alpha1.ReasonServerRestored)
	l.reports["shop-0 finish"] = restoring(backup.RecoveryDone, backup.DatabaseRestored)
	l.expect(true, v1alpha1.ReasonServerRestored)

	s := l.group(t, l.ns, "shop").Status
	if s.Restore.Phase != v1alpha1.ServerRestoreDone ||
		l.tasks["shop-0 finish"].Key != "" ||
		fmt.Sprint(s.Backup.EarlierArchives) != "[shop-k3v9x2]" {
		t.Errorf("%+v, %+v", s.Restore, s.Backup)
	}
}

func TestEveryFieldOfRestoreFromReachesTheInstanceManager(t *testing.T) {
	t.Parallel()
	l := newRestoringServer(
		t,
		desired.KindInstance,
		`backup: {store: {s3: {bucket: own}}}, restoreFrom: {store: {s3: {bucket: sql, credentialsSecretRef: {name: keys}}}, `+
			`server: prod/shop, pointInTime: "2026-12-17T14:00:00Z", databases: [orders], recoveryKeySecretRef: {name: key}, jobs: Enabled}`,
	)
	l.createSecret(t, l.ns, "keys", map[string]string{backup.KeyAccessKeyID: "id", backup.KeySecretAccessKey: "hush"})
	l.patch(t, l.instance(t, l.ns, "shop"),
		`{"metadata":{"annotations":{"`+v1alpha1.AnnotationIgnoreArchive+`":"shop-newer1"}}}`)
	l.step()

	got := l.tasks["shop-0 restore"]
	want := backup.Recovery{
		Server:         "prod/shop",
		At:             time.Date(2026, 12, 17, 14, 0, 0, 0, time.UTC),
		Databases:      []string{"orders"},
		IgnoredArchive: "shop-newer1",
	}
	switch {
	case !reflect.DeepEqual(got.From, want):
		t.Errorf("wrong source: %+v", got)
	case !got.EnableJobs:
		t.Errorf("jobs are not enabled: %+v", got)
	case string(got.Key) != l.key:
		t.Errorf("wrong recovery key: %+v", got)
	case got.Store.SecretAccessKey != "hush":
		t.Errorf("wrong credentials: %+v", got)
	case got.OwnStore.For.S3.Bucket != "own":
		t.Errorf("wrong own store: %+v", got)
	}

	for _, c := range [][2]string{
		{`{"server":"other"}`, "restoreFrom is immutable"},
		{`null`, ""},
		{`{"store":{"s3":{"bucket":"sql"}},"server":"shop"}`, "cannot be added later"},
	} {
		err := l.cli.Patch(t.Context(), l.instance(t, l.ns, "shop"),
			client.RawPatch(types.MergePatchType, []byte(`{"spec":{"restoreFrom":`+c[0]+`}}`)))
		if (err != nil) != (c[1] != "") || (err != nil && !contains(err, c[1])) {
			t.Errorf("%s: got %v, want %q", c[0], err, c[1])
		}
	}

	err := l.cli.Create(t.Context(), object(t,
		"kind: SQLServerInstance\nmetadata: {name: other}\nspec: {acceptEula: \"Y\", restoreFrom: {store: {s3: "+
			"{bucket: sql}}}}", l.ns))
	if !contains(err, "exactly one of archive and server") {
		t.Errorf("without an archive: %v", err)
	}
}

func TestTheNameOfABackupReachesTheInstanceManager(t *testing.T) {
	t.Parallel()
	l := newRestoringServer(t, desired.KindInstance,
		`restoreFrom: {store: {s3: {bucket: sql}}, server: shop, pointInTime: "backup:old"}`)
	l.step()

	if got := l.tasks["shop-0 restore"].From; got.Backup != "old" || !got.At.Equal(backup.NoMoment()) {
		t.Errorf("%+v", got)
	}
}

func TestARecoveryStoresThePasswordsOfLoginsBeforeTheServerOpens(t *testing.T) {
	t.Parallel()
	l := newRestoringServer(t, desired.KindInstance, fromArchive)
	l.passwords = map[string]ag.Password{"web": "Old;Passw0rd"}
	l.reports[firstRestore] = restoring(backup.RecoveryDone, backup.DatabaseRestored)
	l.expect(true, v1alpha1.ReasonServerRestored)

	if secret := l.secret(t, l.ns, "shop-restored-passwords"); secret == nil ||
		string(secret.Data["web"]) != "Old;Passw0rd" {
		t.Errorf("the Secret is %+v", secret)
	}
}

func TestAServerThatIsRecoveredFromEncryptedBackupsGoesOnEncrypting(t *testing.T) {
	t.Parallel()
	l := newRestoringServer(t, desired.KindInstance, fromArchive+", edition: Developer")
	report := restoring(backup.RecoveryDone, backup.DatabaseRestored)
	report.SourceEncrypts = true
	l.reports[firstRestore] = report
	l.expect(true, v1alpha1.ReasonServerRestored)

	for _, step := range []struct {
		patch string
		// losesStatus stands for a prune and its revert.
		losesStatus, encrypts bool
	}{
		{patch: `{"spec":{"restoreFrom":null}}`, encrypts: true},
		{patch: `{"spec":{"backup":{"ifArchiveExists":"StartEmpty"}}}`, losesStatus: true, encrypts: true},
		{patch: `{"spec":{"backup":{"ignoreSourceEncryption":true}}}`, encrypts: false},
	} {
		l.patch(t, l.instance(t, l.ns, "shop"), step.patch)

		if step.losesStatus {
			instance := l.instance(t, l.ns, "shop")
			instance.Status = v1alpha1.SQLServerInstanceStatus{}

			if err := l.cli.Status().Update(t.Context(), instance); err != nil {
				t.Fatal(err)
			}

			l.step()
		}

		l.step()

		hasCertificatePolicy := l.managerConfig(t, l.ns).Encryption != nil
		if l.backupPolicy(t, l.ns).Encrypt != step.encrypts || hasCertificatePolicy != step.encrypts {
			t.Errorf("after %s, the managers have %+v", step.patch, l.managerConfig(t, l.ns))
		}
	}
}

func TestOnlyARecoveryKeyFromAFileCountsAsSaved(t *testing.T) {
	t.Parallel()

	for _, isCopyOfGenerated := range []bool{false, true} {
		l := newRestoringServer(t, desired.KindInstance, restoreIfAny)

		data := map[string]string{v1alpha1.RecoveryKeyPrivate: l.key}
		if isCopyOfGenerated {
			data[v1alpha1.RecoveryKeyPublic] = "age1"
		}

		l.createSecret(t, l.ns, "shop-recovery", data)
		l.reports[firstRestore] = restoring(backup.RecoveryDone, backup.DatabaseRestored)
		l.expect(true, v1alpha1.ReasonServerRestored)

		saved := l.secret(t, l.ns, "shop-recovery").Annotations[v1alpha1.AnnotationRecoveryKeySaved]
		if (saved == "true") == isCopyOfGenerated {
			t.Errorf("a copy of a generated Secret: %t; saved: %q", isCopyOfGenerated, saved)
		}
	}
}
