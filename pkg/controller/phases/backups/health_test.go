package backups

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/statustest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// backedUp returns the facts of a group of three whose backups are in order.
func backedUp() facts {
	g, _, report := statustest.HealthyGroup()
	g.Spec.Backup = &v1alpha1.BackupSpec{Store: &v1alpha1.StoreSpec{S3: &v1alpha1.S3StoreSpec{Bucket: "sql"}}}
	f := facts{server: desired.For(g), now: now, View: View{Primary: "shop-0", Epoch: 4, Replicas: report.Snapshot.Replicas}}
	f.Policy = g.Spec.Backup.Policy("")
	f.Policy.Archive = a
	for i := range f.Replicas {
		f.Replicas[i].Manager = ag.Manager{Reach: ag.ReachOK, Level: ag.LevelBackups, Archive: &backup.Summary{Mode: backup.ModeManaged, Archive: a, Known: true}}
	}
	f.Replicas[0].Local.UserDatabases = []ag.UserDatabase{{Name: "orders", Grouped: true}}
	f.of(0).Databases, f.of(0).LastFull = 1, now.Add(-time.Hour)
	return f
}

func (f *facts) of(replica int) *backup.Summary { return f.Replicas[replica].Manager.Archive }

func (f *facts) complain(replica int, s backup.Severity, message string) {
	f.of(replica).Problems = append(f.of(replica).Problems, backup.Problem{Severity: s, Reason: "X", Message: message})
}

func (f *facts) age(replica int) {
	f.Replicas[replica].Manager = ag.Manager{Reach: ag.ReachOK, Level: ag.LevelLogins}
}

func (f *facts) external() {
	f.Policy, f.server.Spec.Backup = nil, nil
	for i := range f.Replicas {
		*f.of(i) = backup.Summary{Mode: backup.ModeExternal, Known: true}
	}
}

func (f *facts) store() {
	r := f.health()
	f.server.Group.Status.Conditions, f.server.Group.Status.Backup = r.Conditions, r.Status
}

func TestBackupsHealthy(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		change func(*facts)
		// want and full are status and reason of BackupsHealthy and DatabasesBackedUp; "" if there is no verdict.
		want, says, full string
	}{
		"all is well": {func(*facts) {}, "True AsExpected", "is overdue", "True AsExpected"},
		"a note":      {func(f *facts) { f.complain(0, backup.SeverityNote, "simple") }, "True AsExpected", "", "True AsExpected"},
		"a failed restore test": {func(f *facts) {
			f.server.Group.Status.RestoreTest = &v1alpha1.RestoreTestStatus{Unproven: "orders: Msg 8928"}
		}, "False RestoreUnproven", "orders: Msg 8928", "True AsExpected"},
		"not compared yet":         {func(f *facts) { f.of(0).Known = false }, "Unknown BackupsUnknown", "shop-0", "Unknown BackupsUnknown"},
		"the previous archive":     {func(f *facts) { f.of(0).Archive = b }, "Unknown BackupsUnknown", "policy", "Unknown BackupsUnknown"},
		"the previous store":       {func(f *facts) { f.of(0).Store = "old" }, "Unknown BackupsUnknown", "policy", "Unknown BackupsUnknown"},
		"a secondary's summary":    {func(f *facts) { f.of(0).Databases = 0 }, "Unknown BackupsUnknown", "", "Unknown BackupsUnknown"},
		"a silent primary":         {func(f *facts) { f.store(); f.Replicas[0].Manager = ag.Manager{} }, "Unknown BackupsUnknown", "respond", ""},
		"a failover":               {func(f *facts) { f.Moving = true }, "Unknown BackupsUnknown", "", ""},
		"a silent secondary":       {func(f *facts) { f.Replicas[2].Manager = ag.Manager{} }, "True AsExpected", "not checked on shop-2", "True AsExpected"},
		"a first full backup":      {func(f *facts) { f.of(1).Databases, f.of(1).Waiting = 1, 1 }, "Unknown FirstBackupPending", "1 of 2", "False FullBackupMissing"},
		"a monthly full backup":    {func(f *facts) { f.of(0).LastFull = now.AddDate(0, 0, -20) }, "True AsExpected", "", "True AsExpected"},
		"an excluded database":     {func(f *facts) { f.Policy.Excluded = []string{"x"} }, "True AsExpected", "", ""},
		"an older primary":         {func(f *facts) { f.age(0) }, "False BackupsFailing", "kubectl mssql restart shop shop-0 -n sales", ""},
		"an older secondary":       {func(f *facts) { f.age(1) }, "False ManagerTooOld", "restart shop shop-1", "True AsExpected"},
		"a spec that never worked": {func(f *facts) { f.Policy, f.Rejected = nil, "no Secret" }, "False BackupsFailing", "no Secret", ""},
		"a recent clone":           {func(f *facts) { f.ConflictAt = now.Add(-23 * time.Hour) }, "False BackupConflict", a, "True AsExpected"},
		"an earlier clone":         {func(f *facts) { f.ConflictAt = now.Add(-25 * time.Hour) }, "True AsExpected", "", "True AsExpected"},
		"other software":           {func(f *facts) { f.external() }, "True AsExpected", "takes no backups", ""},
		"no policy, older pods":    {func(f *facts) { f.external(); f.age(0) }, "", "", ""},
		"a filling log":            {func(f *facts) { f.external(); f.complain(0, backup.SeverityMissing, "fills") }, "False BackupsMissing", "fills", ""},
		"an unknown severity":      {func(f *facts) { f.complain(0, "Later", "new") }, "False BackupsFailing", "new", "True AsExpected"},
		"a store that was never read": {func(f *facts) {
			f.of(0).Known = false
			f.complain(0, backup.SeverityNote, "403")
		}, "Unknown BackupsUnknown", "databases yet: 403", "Unknown BackupsUnknown"},
		"an overdue full backup": {func(f *facts) {
			f.of(0).LastFull = now.AddDate(0, 0, -9)
			f.complain(0, backup.SeverityFailing, "overdue")
		}, "False BackupsFailing", "overdue", "False FullBackupMissing"},
		"the worst first": {func(f *facts) {
			f.complain(0, backup.SeverityConflict, "job")
			f.complain(1, backup.SeverityFailing, "403")
			f.complain(2, backup.SeverityFailing, "403")
		}, "False BackupsFailing", "403\njob", "True AsExpected"},
		"a problem, then silence": {func(f *facts) {
			f.complain(0, backup.SeverityFailing, "403")
			f.store()
			f.Replicas[0].Manager = ag.Manager{}
		}, "False BackupsFailing", "403", ""},
	} {
		f := backedUp()
		c.change(&f)
		conditions := f.health().Conditions
		find := func(kind string) (metav1.Condition, string) {
			if x := meta.FindStatusCondition(conditions, kind); x != nil {
				return *x, string(x.Status) + " " + x.Reason
			}
			return metav1.Condition{}, ""
		}
		healthy, got := find(v1alpha1.ConditionBackupsHealthy)
		if _, full := find(v1alpha1.ConditionDatabasesBackedUp); got != c.want || full != c.full || !strings.Contains(healthy.Message, c.says) {
			t.Errorf("%s: got %q (%s) and %q", name, got, healthy.Message, full)
		}
	}
}

func TestALogBackupChangesNothingInTheStatus(t *testing.T) {
	t.Parallel()
	f := backedUp()
	f.complain(0, backup.SeverityFailing, "403")
	before := f.health()
	f.store()
	f.now = now.Add(time.Hour)
	s := f.of(0)
	s.Until, s.NextTry, s.SpoolFiles, s.Problems[0].LogPercent, s.Running = f.now, f.now, 7, 61, &backup.Progress{Percent: 5}
	if after := f.health(); !reflect.DeepEqual(before, after) || after.Status.LastFullTime == nil || !*after.Failing {
		t.Errorf("before %+v\nafter %+v", before, after)
	}
}

func TestTheMetricFailsWhenNoManagerReports(t *testing.T) {
	t.Parallel()
	f := backedUp()
	if *f.health().Failing {
		t.Error("backups that are in order count as failing")
	}
	f.View = View{}
	if !*f.health().Failing {
		t.Error("backups that cannot be checked count as in order")
	}
}
