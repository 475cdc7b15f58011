package controller

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
)

const (
	ownStore     = "store: {s3: {bucket: sql}}"
	restoreIfAny = "backup: {" + ownStore + ", ifArchiveExists: Restore}"
	firstRestore = "shop-0 restore"
)

var (
	patchCommand    = regexp.MustCompile(`^kubectl patch .* -p '(.*)'$`)
	annotateCommand = regexp.MustCompile(`^kubectl annotate .* (\S+)=(\S+) --overwrite$`)
)

// take carries out the step of the diagnosis whose command has the word, as a change of the manifest.
func (l *restoringServer) take(word string) {
	l.t.Helper()

	if err := l.cli.Get(l.t.Context(), client.ObjectKey{Namespace: l.ns, Name: "shop"}, l.object); err != nil {
		l.t.Fatal(err)
	}

	for _, finding := range diagnosis.Collect(server.Of(l.object), diagnosis.Trusted) {
		for _, step := range finding.Steps {
			if !strings.Contains(step.Command, word) {
				continue
			}

			if parts := annotateCommand.FindStringSubmatch(step.Command); parts != nil {
				l.patch(l.t, l.object, fmt.Sprintf(`{"metadata":{"annotations":{%q:%q}}}`, parts[1], parts[2]))
			} else {
				l.patch(l.t, l.object, patchCommand.FindStringSubmatch(step.Command)[1])
			}

			return
		}
	}

	l.t.Fatalf("no step has %q: %+v", word, server.Of(l.object).Status().Restore)
}

func (l *restoringServer) hasGeneratedKey() bool {
	key := client.ObjectKey{Namespace: l.ns, Name: v1alpha1.RecoverySecretName("shop")}
	return !apierrors.IsNotFound(l.cli.Get(l.t.Context(), key, &corev1.Secret{}))
}

func waitsFor(reason backup.ObstacleReason, archives ...string) backup.RecoveryReport {
	return backup.RecoveryReport{
		Stage:     backup.RecoveryPlanning,
		Obstacles: []backup.Obstacle{{Reason: reason, Message: "it waits"}},
		Archives:  archives,
	}
}

func TestAFirstStartOpensAndGetsAKeyOnlyOnceTheStoreHasNoArchive(t *testing.T) {
	t.Parallel()

	for _, kind := range []string{desired.KindInstance, desired.KindGroup} {
		l := newRestoringServer(t, kind, restoreIfAny)
		l.reports["shop-1 check"] = backup.RecoveryReport{Stage: backup.RecoveryEmpty}
		l.reports[firstRestore] = waitsFor(backup.ObstacleStore)
		l.expect(false, v1alpha1.ReasonServerRestoreBlocked, "cannot look in the store")

		if l.hasGeneratedKey() {
			t.Errorf("%s: a key was generated while the store did not answer", kind)
		}

		l.reports[firstRestore] = backup.RecoveryReport{Stage: backup.RecoveryNoArchive}
		l.expect(true, v1alpha1.ReasonNothingToRestore)

		if !l.hasGeneratedKey() {
			t.Errorf("%s: the new server has no key", kind)
		}
	}
}

func TestByDefaultNothingOpensBesideAnArchiveUntilTheFieldIsSet(t *testing.T) {
	t.Parallel()

	for _, kind := range []string{desired.KindInstance, desired.KindGroup} {
		l := newRestoringServer(t, kind, "backup: {"+ownStore+"}")
		l.reports["shop-1 check"] = backup.RecoveryReport{Stage: backup.RecoveryEmpty}
		l.reports[firstRestore] = waitsFor(backup.ObstacleArchiveExists, "shop-k3v9x2")
		l.expect(false, v1alpha1.ReasonArchiveExists)

		if !l.tasks[firstRestore].Rebuild.Wait {
			t.Errorf("%s: the replica is allowed to restore", kind)
		}
	}
}

func TestWaitOpensNothingUntilTheFieldIsChanged(t *testing.T) {
	t.Parallel()
	l := newRestoringServer(t, desired.KindInstance, "backup: {"+ownStore+", ifArchiveExists: Wait}")
	l.reports[firstRestore] = waitsFor(backup.ObstacleArchiveExists, "shop-k3v9x2")
	l.expect(false, v1alpha1.ReasonArchiveExists)

	if !l.tasks[firstRestore].Rebuild.Wait {
		t.Fatal("the replica is allowed to restore")
	}

	l.take(`"Restore"`)
	l.reports[firstRestore] = waitsFor(backup.ObstacleStore)
	l.expect(false, v1alpha1.ReasonServerRestoreBlocked)

	if l.tasks[firstRestore].Rebuild.Wait {
		t.Fatal("the replica still waits")
	}

	l.take("StartEmpty")
	l.reports["shop-0 finish"] = backup.RecoveryReport{Stage: backup.RecoveryEmpty}
	l.expect(true, v1alpha1.ReasonNothingToRestore)

	if origin := l.backupPolicy(t, l.ns).Origin; origin != backup.OriginEmpty {
		t.Errorf("the origin is %q", origin)
	}
}

func TestARebuildTakesEachConsentFromAnAnnotation(t *testing.T) {
	t.Parallel()
	l := newRestoringServer(t, desired.KindInstance, restoreIfAny)
	l.reports[firstRestore] = waitsFor(backup.ObstacleSeveralArchives, "shop-newer1", "shop-k3v9x2")
	l.expect(false, v1alpha1.ReasonSeveralArchives)

	l.take("shop-k3v9x2")
	l.reports[firstRestore] = waitsFor(backup.ObstacleKey, "shop-k3v9x2")
	l.expect(false, v1alpha1.ReasonServerRestoreBlocked, "kubectl create secret generic shop-recovery")

	l.createSecret(t, l.ns, "shop-recovery", map[string]string{"key": l.key})
	l.expect(false, v1alpha1.ReasonServerRestoreBlocked)

	if task := l.tasks[firstRestore]; string(task.Key) != l.key || task.Rebuild.Archive != "shop-k3v9x2" {
		t.Fatalf("the task lacks the key or the choice: %+v", task.Rebuild)
	}

	l.take(v1alpha1.AnnotationRestoreWithoutKey)
	l.reports[firstRestore] = restoring(backup.RecoveryIncomplete, backup.DatabaseFailed, backup.DatabaseRestored)
	l.expect(false, v1alpha1.ReasonRestoreIncomplete)

	if task := l.tasks[firstRestore]; task.Key != "" || task.Rebuild.WithoutKey != "shop-k3v9x2" || !task.EnableJobs {
		t.Fatalf("wrong task: %+v", task.Rebuild)
	}

	// Neither a changed field nor the consent for an earlier resource ends a rebuild that has begun.
	l.patch(t, l.instance(t, l.ns, "shop"), `{"spec":{"backup":{"ifArchiveExists":null}},`+
		`"metadata":{"annotations":{"`+v1alpha1.AnnotationEndRestore+`":"an-earlier-uid"}}}`)
	l.reports["shop-0 finish"] = restoring(backup.RecoveryDone, backup.DatabaseFailed, backup.DatabaseRestored)
	l.expect(false, v1alpha1.ReasonRestoreIncomplete, `no effect with the value "an-earlier-uid"`)

	l.take(v1alpha1.AnnotationEndRestore)
	l.expect(true, v1alpha1.ReasonServerRestored, "but not db0")

	if origin := l.backupPolicy(t, l.ns).Origin; origin != backup.OriginRestore {
		t.Errorf("the origin is %q", origin)
	}
}

func TestANamedRecoveryKeyOpensTheOldBackupsAndSealsTheNewOnes(t *testing.T) {
	t.Parallel()
	l := newRestoringServer(t, desired.KindInstance,
		"backup: {"+ownStore+", ifArchiveExists: Restore, recoveryKeySecretRef: {name: key}}")
	l.reports[firstRestore] = restoring(backup.RecoveryDone, backup.DatabaseRestored)
	l.expect(true, v1alpha1.ReasonServerRestored)

	key, _ := serverset.ParseKey(l.key)

	sealed, err := serverset.Encode(serverset.Set{Recipient: l.backupPolicy(t, l.ns).Recipient}, serverset.Secrets{})
	if err != nil {
		t.Fatal(err)
	}

	set, _ := serverset.Decode(sealed)
	if _, err := set.Open(key); err != nil || string(l.tasks[firstRestore].Key) != l.key || l.hasGeneratedKey() {
		t.Errorf("the named key is not the only one: %v", err)
	}
}

func TestAGroupOnItsOwnVolumesOpensAlthoughAReplicaIsDown(t *testing.T) {
	t.Parallel()
	l := newRestoringServer(t, desired.KindGroup, restoreIfAny)
	l.reports["shop-0 check"] = backup.RecoveryReport{Stage: backup.RecoveryHasData}
	l.expect(true, v1alpha1.ReasonNothingToRestore, "the volume of shop-0 has data already")
}

func TestRemovingRestoreFromAfterItsRestoreStartsNoRebuild(t *testing.T) {
	t.Parallel()
	l := newRestoringServer(t, desired.KindInstance, "restoreFrom: {"+ownStore+", archive: shop-k3v9x2}, "+restoreIfAny)
	l.reports[firstRestore] = restoring(backup.RecoveryDone, backup.DatabaseRestored)
	l.expect(true, v1alpha1.ReasonServerRestored)

	if l.tasks[firstRestore].Rebuild != nil {
		t.Error("restoreFrom has not won")
	}

	clear(l.tasks)
	l.patch(t, l.instance(t, l.ns, "shop"), `{"spec":{"restoreFrom":null}}`)

	if l.expect(true, v1alpha1.ReasonServerRestored); len(l.tasks) > 0 {
		t.Errorf("tasks were sent: %v", l.tasks)
	}
}

func TestAServerThatHasOpenedIsNotClosedByItsStore(t *testing.T) {
	t.Parallel()

	spec := v1alpha1.ServerSpec{Backup: &v1alpha1.BackupSpec{Store: &v1alpha1.StoreSpec{}}}
	group := &v1alpha1.SQLServerAvailabilityGroup{}
	instance := &v1alpha1.SQLServerInstance{}
	group.Spec.ServerSpec, instance.Spec.ServerSpec = spec, spec

	if !group.Restoring() || !instance.Restoring() {
		t.Error("a new server is open")
	}

	group.Status.InitializationComplete = true
	instance.Status.Version = "17.0"

	if group.Restoring() || instance.Restoring() {
		t.Error("a server that has served is closed")
	}
}

func TestTheStoredConditionOfAnEmptyStartIsRemoved(t *testing.T) {
	t.Parallel()

	f := threeInStep()
	f.Group.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionStartedEmpty, Status: metav1.ConditionTrue}}

	if stored := meta.FindStatusCondition(statusOf(f).Conditions, v1alpha1.ConditionStartedEmpty); stored != nil {
		t.Errorf("the condition stays for good: %+v", stored)
	}
}
