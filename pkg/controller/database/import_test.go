package database

import (
	"context"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared/declaredtest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/certfiles"
)

func importAnswer(state ag.TaskState, report backup.ImportReport) ag.TaskAnswer {
	report.Database = "Sales"
	report.Server = "WIN1"

	report.Last = backup.ImportedSet{File: "9.trn", Finished: "2026-12-17 15:00:00", LSN: "37"}
	a := ag.TaskAnswer{State: state, Restore: &backup.RestoreReport{TotalBytes: 10, Until: restoredTo, Import: &report}}
	if state == ag.TaskDone {
		a.Restore.Finished = restoredTo
	}

	return a
}

// importing is a databaseFixture whose object orders has importFrom, and whose group has the source old.
type importing struct {
	*restoring
	// certified are the replicas that got a certificate.
	certified map[string]ag.CertificateTask
}

func (i *importing) Task(
	ctx context.Context,
	key ag.Key,
	replica string,
	pod ag.Pod,
	t ag.Task,
) (ag.TaskAnswer, error) {
	if t.Certificate == nil {
		return i.restoring.Task(ctx, key, replica, pod, t)
	}

	i.certified[replica] = *t.Certificate

	return ag.TaskAnswer{State: ag.TaskDone}, nil
}

func newImporting(t *testing.T, from v1alpha1.DatabaseImportFrom) *importing {
	t.Helper()
	i := &importing{restoring: newRestoring(t), certified: map[string]ag.CertificateTask{}}
	i.Tasks = i
	i.Live = i.Client
	i.answer(importAnswer(ag.TaskRunning, backup.ImportReport{Following: from.Follow}))
	i.change(func(d *v1alpha1.SQLServerDatabase) {
		d.Spec.RestoreFrom = nil
		d.Spec.ImportFrom = &from
	})
	g := &v1alpha1.SQLServerAvailabilityGroup{}
	i.must(i.Get(t.Context(), client.ObjectKey{Namespace: declaredtest.Namespace, Name: "demo"}, g))
	g.Spec.Sources = []v1alpha1.SourceSpec{{
		Name:      "old",
		StoreSpec: v1alpha1.StoreSpec{S3: &v1alpha1.S3StoreSpec{Bucket: "windows"}},
	}}
	i.must(i.Update(t.Context(), g))

	return i
}

func (i *importing) answer(a ag.TaskAnswer) { i.restores["demo-0"], i.restores["demo-1"] = a, a }

func (i *importing) change(f func(*v1alpha1.SQLServerDatabase)) {
	d := &v1alpha1.SQLServerDatabase{}
	i.must(i.Get(i.t.Context(), client.ObjectKey{Namespace: declaredtest.Namespace, Name: "orders"}, d))
	f(d)
	i.must(i.Update(i.t.Context(), d))
}

// cutover requests one, or withdraws it for the empty ID.
func (i *importing) cutover(id string, loss bool) *v1alpha1.SQLServerDatabase {
	i.change(func(d *v1alpha1.SQLServerDatabase) {
		d.Annotations = nil
		if id != "" {
			d.Annotations = map[string]string{
				v1alpha1.AnnotationRequest: v1alpha1.Request{
					ID:            id,
					Kind:          v1alpha1.RequestCutover,
					AllowDataLoss: loss,
				}.String(),
			}
		}
	})

	return i.pass("orders")
}

var follows = v1alpha1.DatabaseImportFrom{Source: "old", Path: "sales/", Follow: true}

func TestImport_ReadsOnlyADeclaredSource_AndActsOnce(t *testing.T) {
	t.Parallel()
	i := newImporting(t, v1alpha1.DatabaseImportFrom{Source: "other"})
	i.wants(i.pass("orders"), "False", "ImportBlocked", "demo has no source other")
	i.wantsSent()

	i = newImporting(t, v1alpha1.DatabaseImportFrom{Source: "old", Path: "sales/", Database: "Sales", TrustNames: true})
	i.wants(i.pass("orders"), "False", "Importing", "demo-0")

	switch task := i.m.Last().Restore; {
	case task.Source.Store.S3.Bucket != "windows":
		t.Errorf("wrong bucket: task %+v", task)
	case task.Import.Path != "sales/":
		t.Errorf("wrong path: task %+v", task)
	case task.Source.Database != "Sales":
		t.Errorf("wrong source database: task %+v", task)
	case !task.Import.TrustNames:
		t.Errorf("TrustNames is not set: task %+v", task)
	}

	if last := i.cutover("a", false).Status.LastRequest; last.Reason != v1alpha1.ReasonNotFollowing {
		t.Errorf("cutover without follow: %+v", last)
	}

	i.answer(importAnswer(ag.TaskDone, backup.ImportReport{}))
	i.pass("orders")
	i.primary("demo-1")
	d := i.pass("orders")
	i.wants(d, "True", "AsExpected", "group demo")
	i.wantsSent("demo-0 restore", "demo-0 database", "demo-1 database")

	switch task := i.m.Last().Database; {
	case !task.Imported:
		t.Errorf("the task is not marked as imported: task %+v, status %+v", task, d.Status.Restore)
	case !task.SeenBefore:
		t.Errorf("the task is not marked as seen: task %+v, status %+v", task, d.Status.Restore)
	case d.Status.Restore.RestoredTo != "":
		t.Errorf("restoredTo is set: task %+v, status %+v", task, d.Status.Restore)
	case d.Import().LastBackup.File != "9.trn":
		t.Errorf("wrong last backup: task %+v, status %+v", task, d.Status.Restore)
	}

	i.m.Answer = ag.TaskAnswer{
		State: ag.TaskFailed,
		Error: ag.NewPersonError(ag.ReasonDropped, "it is not on this server"),
	}
	i.wants(i.pass("orders"), "False", "Dropped", "kubectl mssql failover demo --to demo-0 -n data")
}

func TestImport_AnObstacleEndsAnUpload(t *testing.T) {
	t.Parallel()
	from := v1alpha1.DatabaseImportFrom{Upload: &v1alpha1.ImportUpload{}}
	i := newImporting(t, from)
	i.answer(importAnswer(ag.TaskRunning, backup.ImportReport{AwaitsFiles: true}))
	i.wants(i.pass("orders"), "False", "WaitingForUpload", "kubectl mssql database import demo FILE -n data")
	i.answer(ag.TaskAnswer{
		State:   ag.TaskRefused,
		Restore: &backup.RestoreReport{Obstacles: []backup.Obstacle{{Message: "a.bak is empty"}}},
	})
	i.wants(i.pass("orders"), "False", "ImportFailed", "a.bak is empty")
	i.wantsSent("demo-0 restore")

	i.change(func(d *v1alpha1.SQLServerDatabase) { d.Spec.ImportFrom = nil })
	i.pass("orders")
	i.answer(importAnswer(ag.TaskRunning, backup.ImportReport{}))
	i.change(func(d *v1alpha1.SQLServerDatabase) { d.Spec.ImportFrom = &from })
	i.wants(i.pass("orders"), "False", "Importing", "demo-0")
}

func TestImport_CertificateNeedsTheLabel_AndReachesEveryReplica(t *testing.T) {
	t.Parallel()
	i := newImporting(t, v1alpha1.DatabaseImportFrom{
		Source:               "old",
		CertificateSecretRef: &v1alpha1.SecretReference{Name: "tde"},
	})
	secret := &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: declaredtest.Namespace, Name: "tde"},
		Data:       certfiles.SecretData(t, "first"),
	}
	i.must(i.Create(t.Context(), secret))
	i.wants(i.pass("orders"), "False", "ImportBlocked", "kubectl label secret tde -n data kubectl-mssql.io/usable=true")

	if i.wantsSent(); len(i.certified) > 0 {
		t.Error("a Secret without the label was used")
	}

	secret.Labels = map[string]string{v1alpha1.LabelUsable: "true"}
	i.must(i.Update(t.Context(), secret))
	i.answer(importAnswer(ag.TaskDone, backup.ImportReport{}))

	d := i.pass("orders")
	switch {
	case i.certified["demo-0"].Password != certfiles.Password:
		t.Errorf("demo-0 lacks the certificate: %d replicas have it; differences %q",
			len(i.certified), d.Status.Differences)
	case i.certified["demo-1"].Password != certfiles.Password:
		t.Errorf("demo-1 lacks the certificate: %d replicas have it; differences %q",
			len(i.certified), d.Status.Differences)
	case len(d.Status.Differences) != 1:
		t.Fatalf("want one difference: %d replicas have it; differences %q", len(i.certified), d.Status.Differences)
	case !strings.Contains(d.Status.Differences[0], "on demo-2"):
		t.Errorf("the difference does not name demo-2: %d replicas have it; differences %q",
			len(i.certified), d.Status.Differences)
	}
}

func TestCutover_HasANameOfItsOwn(t *testing.T) {
	t.Parallel()
	i := newImporting(t, follows)
	i.answer(importAnswer(ag.TaskRunning, backup.ImportReport{Following: true, Gap: "a log backup is missing"}))

	d := i.cutover("a", false)
	if i.wants(d, "False", "ImportGap", "is missing"); d.Import().Cutover != nil ||
		d.Status.LastRequest.Result != v1alpha1.RequestRunning {
		t.Fatalf("a copy with a gap asks to close its source: %+v, %+v", d.Import().Cutover, d.Status.LastRequest)
	}

	i.answer(importAnswer(ag.TaskRunning, backup.ImportReport{Following: true}))
	d = i.pass("orders")
	first := d.Import().Cutover.BackupName
	i.wants(d, "False", "WaitingForLastBackup", "BACKUP LOG [Sales] TO DISK")

	if i.cutover("b", false); *i.m.Last().Restore.Import.Cutover != (ag.ImportCutover{BackupName: first}) {
		t.Errorf("a repeated request sends %+v, want the name %s", i.m.Last().Restore.Import.Cutover, first)
	}

	d = i.cutover("", false)
	if d.Import().Cutover != nil ||
		i.m.Last().Restore.Import.Cutover != nil ||
		d.Status.LastRequest.Result != v1alpha1.RequestCancelled {
		t.Errorf("after the withdrawal: %+v, %+v", d.Import().Cutover, d.Status.LastRequest)
	}

	if i.cutover("c", true).Import().Cutover.BackupName == first || !i.m.Last().Restore.Import.Cutover.AllowDataLoss {
		t.Error("a later cutover has the name of the rehearsal, or lacks its consent")
	}

	i.answer(importAnswer(ag.TaskDone, backup.ImportReport{}))

	d = i.pass("orders")
	if s := d.Status; s.LastRequest.Result != v1alpha1.RequestDone ||
		d.Import().Cutover.Complete ||
		!strings.Contains(strings.Join(s.Restore.Notes, ""), "lacks what was committed") {
		t.Errorf("request %+v, notes %q", s.LastRequest, s.Restore.Notes)
	}
}

func TestImport_LeavesASilentPrimaryOnlyIfThatCannotHaveOpenedTheDatabase(t *testing.T) {
	t.Parallel()
	i := newImporting(t, follows)
	i.pass("orders")
	answer := i.restores["demo-0"]
	delete(i.restores, "demo-0")
	i.primary("demo-1")

	d := i.pass("orders")
	if i.wants(d, "False", "Following", "on demo-1"); d.Import().FormerReplica != "demo-0" {
		t.Errorf("status %+v", d.Import())
	}

	i.restores["demo-0"] = answer

	d = i.pass("orders")
	if d.Import().FormerReplica != "" {
		t.Errorf("status %+v", d.Import())
	}

	i.wantsSent("demo-0 restore", "demo-1 restore", "demo-0 cancel", "demo-1 restore")

	i.cutover("a", false)
	delete(i.restores, "demo-1")
	i.primary("demo-0")
	i.wants(i.pass("orders"), "Unknown", "ServerUnavailable", "it is not known whether it has finished")
	i.wants(i.cutover("", false), "Unknown", "ServerUnavailable", `{"importFrom":null}`)
}

func TestImport_TrustsNamesOnlyIfAPersonHasAskedForIt(t *testing.T) {
	t.Parallel()

	const reason, consent = v1alpha1.AnnotationImportReason, v1alpha1.AnnotationTrustNames

	for name, c := range map[string]struct {
		annotations    map[string]string
		field, trusted bool
	}{
		"a manifest":                {},
		"a manifest with the field": {field: true, trusted: true},
		"--yes of 0.4.0":            {field: true, annotations: map[string]string{reason: ""}},
		"--trust-names": {
			field:       true,
			annotations: map[string]string{reason: "", consent: "true"},
			trusted:     true,
		},
		"the field is removed": {annotations: map[string]string{reason: "", consent: "true"}},
	} {
		i := newImporting(t, v1alpha1.DatabaseImportFrom{Source: "old", Database: "Sales", TrustNames: c.field})
		i.change(func(d *v1alpha1.SQLServerDatabase) { d.Annotations = c.annotations })

		notes := i.pass("orders").Status.Restore.Notes

		if got := i.m.Last().Restore.Import.TrustNames; got != c.trusted {
			t.Errorf("%s: the task trusts names: %t", name, got)
		}

		if ignored := c.field && !c.trusted; ignored != strings.Contains(strings.Join(notes, " "), consent) {
			t.Errorf("%s: the notes are %q", name, notes)
		}
	}
}

func TestImport_ToAMoment_IsATaskThatAnOlderManagerRefuses(t *testing.T) {
	t.Parallel()

	const stopAt = "2026-12-17T14:00:00.000"

	i := newImporting(t, v1alpha1.DatabaseImportFrom{Upload: &v1alpha1.ImportUpload{StopAt: stopAt}})
	i.pass("orders")

	if task := i.m.Last(); task.Kind != ag.TaskImportToMoment || task.Restore.Import.StopAt != stopAt {
		t.Errorf("the task %s has %+v", task.Kind, task.Restore.Import)
	}
}
