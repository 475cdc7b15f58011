package check

import (
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
)

// The condition outlasts a switchover. The row does not.
func TestBackups_AreUnknownWithoutAPrimary(t *testing.T) {
	t.Parallel()
	s := &section{}
	judgeExternalBackups(s, []metav1.Condition{
		{
			Type:    v1alpha1.ConditionAvailable,
			Status:  metav1.ConditionFalse,
			Reason:  v1alpha1.ReasonNoPrimary,
			Message: "primary demo-0 does not respond",
		},
		{Type: v1alpha1.ConditionDatabasesBackedUp, Status: metav1.ConditionTrue},
	}, cmdline.Program{Name: "m"}, "")

	if r := s.rows[0]; r.Status != Note ||
		!strings.HasPrefix(r.Message, "unknown: ") ||
		!strings.Contains(r.Message, "demo-0 does not respond") {
		t.Errorf("got %+v", r)
	}
}

func TestBackups_OfAServerWithAPolicy(t *testing.T) {
	t.Parallel()

	store := func(endpoint string) *v1alpha1.BackupSpec {
		return &v1alpha1.BackupSpec{
			Store: &v1alpha1.StoreSpec{S3: &v1alpha1.S3StoreSpec{Bucket: "sql", Endpoint: endpoint}},
		}
	}
	for name, c := range map[string]struct {
		policy  *v1alpha1.BackupSpec
		healthy metav1.ConditionStatus
		saved   string
		want    []string
	}{
		"all is well": {
			policy:  store(""),
			healthy: metav1.ConditionTrue,
			saved:   "true",
			want:    []string{"ok backups", "ok restore test", "ok recovery key"},
		},
		"not reported": {
			policy:  store(""),
			healthy: "",
			saved:   "true",
			want:    []string{"note backups", "note restore test m backup test one", "ok recovery key"},
		},
		"not known": {
			policy:  store(""),
			healthy: metav1.ConditionUnknown,
			saved:   "true",
			want:    []string{"note backups", "note restore test m backup test one", "ok recovery key"},
		},
		"all is wrong": {
			policy:  store("http://s3"),
			healthy: metav1.ConditionFalse,
			saved:   "",
			want: []string{
				"note restore test",
				"warn backup health correct Secret keys",
				"note backup store",
				"note recovery key m backup key one",
			},
		},
		"DiscardLog": {
			policy:  &v1alpha1.BackupSpec{Mode: v1alpha1.BackupDiscardLog},
			healthy: metav1.ConditionTrue,
			saved:   "",
			want:    []string{"note backups m backup configure one"},
		},
	} {
		i := &v1alpha1.SQLServerInstance{ObjectMeta: metav1.ObjectMeta{Name: "one"}}

		i.Spec.Backup = c.policy
		i.Status.Backup = &v1alpha1.BackupStatus{Problems: []v1alpha1.BackupProblem{{Remedy: "correct Secret keys"}}}
		if c.healthy != "" {
			i.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionBackupsHealthy, Status: c.healthy}}
		}

		if c.healthy == metav1.ConditionTrue {
			i.Status.RestoreTest = &v1alpha1.RestoreTestStatus{LastSuccess: &v1alpha1.RestoreTestResult{}}
		}

		key := &corev1.Secret{
			ObjectMeta: metav1.ObjectMeta{
				Name:        "one-recovery",
				Annotations: map[string]string{v1alpha1.AnnotationRecoveryKeySaved: c.saved},
			},
		}
		ch := &Checker{Client: fake.NewClientBuilder().WithObjects(key).Build(), Self: cmdline.Program{Name: "m"}}
		s := &section{}
		ch.checkBackups(t.Context(), s, backups.OfServer(i))

		if !slices.EqualFunc(s.rows, c.want, func(r Row, want string) bool {
			return strings.HasPrefix(string(r.Status)+" "+r.Name+" "+r.Hint, want) && (r.Status == OK) == (r.Code == "")
		}) {
			t.Errorf("%s: got %+v", name, s.rows)
		}
	}
}

func TestHints_NameTheToolThatWouldUndoThem(t *testing.T) {
	t.Parallel()

	managed := &v1alpha1.SQLServerInstance{ObjectMeta: metav1.ObjectMeta{Name: "one", Labels: map[string]string{
		"kustomize.toolkit.fluxcd.io/name":      "servers",
		"kustomize.toolkit.fluxcd.io/namespace": "flux-system",
	}}}
	s := &section{}
	s.addNote(CodeLogDiscarded, "backups", "none", backups.SetUpCommand(cmdline.Program{Name: "kubectl mssql"}, "one"))
	s.addNote(CodeUnchecked, "integrity", "unknown", "kubectl mssql backup test one")

	rows := nameOwnerInHints(s.rows, managed)
	if !strings.Contains(rows[0].Hint, "Flux") || strings.Contains(rows[1].Hint, "Flux") {
		t.Errorf("only the change of the spec must name Flux: %+v", rows)
	}
}

func TestNewDatabases_AreCountedIfTheyAreMany(t *testing.T) {
	t.Parallel()

	var database v1alpha1.SQLServerDatabase
	database.Name = "orders"
	database.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionReady, Status: metav1.ConditionTrue}}

	s := &section{}
	databases := slices.Repeat([]v1alpha1.SQLServerDatabase{database}, 100)
	judgeNewDatabases(s, &metav1.ObjectMeta{}, databases, metav1.Time{}.Time)

	if got := s.rows[0].Message; !strings.HasSuffix(got, "orders and 95 more") {
		t.Error(got)
	}
}
