package restoretest

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
)

const (
	gib  = 1 << 30
	day  = 24 * time.Hour
	week = 7 * day
)

// saturday is a day before the default slot.
var saturday = time.Date(2026, 12, 12, 4, 0, 0, 0, time.UTC)

func daysAgo(n int) *metav1.Time { return new(metav1.NewTime(saturday.AddDate(0, 0, -n))) }

func TestChoose(t *testing.T) {
	t.Parallel()
	found := []backup.Testable{
		{Name: "orders", Bytes: 6 * gib},
		{Name: "Orders", Bytes: 5 * gib},
		{Name: "hr", Bytes: gib, Encrypted: true},
	}
	proven := []v1alpha1.ProvenDatabase{
		{Name: "orders", ProvenAt: daysAgo(1)},
		{Name: "Orders", ProvenAt: daysAgo(9)},
		{Name: "hr", ProvenAt: daysAgo(1)},
		{Name: "dropped"},
	}

	failed := slices.Clone(proven)
	failed[0].Failure = "x"
	for name, c := range map[string]struct {
		known         []v1alpha1.ProvenDatabase
		limits        limits
		want, omitted string
	}{
		"all fit": {
			known:   nil,
			limits:  limits{maxBytes: 12 * gib, hasKey: true},
			want:    "Orders hr orders",
			omitted: "",
		},
		"the oldest, and what fits": {
			known:   proven,
			limits:  limits{maxBytes: 7 * gib, hasKey: true},
			want:    "Orders hr",
			omitted: "",
		},
		"never proven before oldest": {
			known:   proven[1:],
			limits:  limits{maxBytes: 6 * gib, hasKey: true},
			want:    "orders",
			omitted: "",
		},
		"failed before all": {
			known:   failed,
			limits:  limits{maxBytes: 6 * gib, hasKey: true},
			want:    "orders",
			omitted: "",
		},
		"too large": {
			known:   proven,
			limits:  limits{maxBytes: 5 * gib, hasKey: true},
			want:    "Orders",
			omitted: "6.0GB is above restoreTest.maxSize",
		},
		"TDE without the key": {
			known:   nil,
			limits:  limits{maxBytes: 12 * gib},
			want:    "Orders orders",
			omitted: "its backups need a certificate, and the private recovery key is not in the cluster",
		},
	} {
		chosen, next := chooseTestDatabases(found, c.known, c.limits)
		if got := strings.Join(databaseNames(chosen), " "); got != c.want ||
			len(next) != 3 ||
			next[0].Omitted != c.omitted {
			t.Errorf("%s: chose %q, want %q; %+v", name, got, c.want, next)
		}
	}
}

func TestChoose_ProvesEightHundredDatabasesInFourTests(t *testing.T) {
	t.Parallel()

	var found []backup.Testable
	for i := range 800 {
		found = append(found, backup.Testable{Name: fmt.Sprintf("%0128d", i), Bytes: 1})
	}

	s := state{RestoreTestStatus: &v1alpha1.RestoreTestStatus{}}
	reached := map[string]bool{}
	for run := range 4 {
		s.now = metav1.NewTime(saturday.AddDate(0, 0, run))
		s.Current = &v1alpha1.RestoreTestRun{}
		chosen, entries := chooseTestDatabases(found, s.Proofs(), limits{maxBytes: gib, seed: fmt.Sprint(run)})
		s.Current.Databases = chosen
		s.SetProofs(entries)

		var proofs []backup.Proof
		for _, name := range databaseNames(s.Current.Databases) {
			proofs = append(proofs, backup.Proof{Name: name})
			reached[name] = true
		}

		if s.concludeTest(proofs, &v1alpha1.ServerRestoreStatus{}); len(proofs) != v1alpha1.MostTestedDatabases ||
			len(s.Proofs()) != len(found) ||
			len(s.Databases) > 200 {
			t.Fatalf("%d tested, %d in the status", len(proofs), len(s.Databases))
		}
	}

	if b, err := json.Marshal(s.RestoreTestStatus); err != nil || len(b) > 160<<10 {
		t.Errorf("the status has %d bytes: %v", len(b), err)
	}

	if len(reached) != len(found) {
		t.Errorf("%d of %d were tested", len(reached), len(found))
	}
}

func TestSchedule_Period(t *testing.T) {
	t.Parallel()

	for text, want := range map[string]time.Duration{
		"0 4 * * 0":   week,
		"0 4 * * 1-5": 3 * day,
		"0 4 1 * *":   31 * day,
		"* * * * *":   time.Hour,
		"* 4-5 * * *": 23 * time.Hour,
		"Never":       0,
		"wrong":       0,
	} {
		if got := newSchedule(text, "Europe/Berlin").longestInterval(); got != want {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
}

func TestUnproven(t *testing.T) {
	t.Parallel()
	result := func(r v1alpha1.RestoreTestOutcome, days int) *v1alpha1.RestoreTestResult {
		return &v1alpha1.RestoreTestResult{
			Result:      r,
			Message:     "why",
			StartedAt:   *daysAgo(days),
			CompletedAt: *daysAgo(days),
		}
	}
	type status = v1alpha1.RestoreTestStatus

	for name, c := range map[string]struct {
		status status
		want   string
	}{
		"no schedule": {status: status{}, want: ""},
		"two periods": {status: status{ScheduledSince: daysAgo(14)}, want: ""},
		"more": {
			status: status{ScheduledSince: daysAgo(15)},
			want:   "no restore test has succeeded since 2026-11-27T04:00:00Z",
		},
		"a recent success": {
			status: status{ScheduledSince: daysAgo(99), LastSuccess: result(v1alpha1.RestoreTestSucceeded, 13)},
			want:   "",
		},
		"one was skipped": {
			status: status{ScheduledSince: daysAgo(9), Last: result(v1alpha1.RestoreTestSkipped, 1)},
			want:   "",
		},
		"all were skipped": {
			status: status{ScheduledSince: daysAgo(15), Last: result(v1alpha1.RestoreTestSkipped, 1)},
			want:   "; the last one was skipped: why",
		},
		"a failure stays": {
			status: status{
				Last:        result(v1alpha1.RestoreTestSkipped, 0),
				LastFailure: result(v1alpha1.RestoreTestFailed, 1),
			},
			want: "2026-12-11T04:00:00Z failed: why",
		},
	} {
		if got := whyUnproven(&c.status, week, saturday); !strings.HasSuffix(got, c.want) ||
			(got == "") != (c.want == "") {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestInstance_HasWhatARestoreNeedsAndNothingThatLeadsClientsToIt(t *testing.T) {
	t.Parallel()
	g := group(strings.Repeat("a", 35) + "-bcdefghijklmn")
	g.Spec.Image = "sql:22"
	g.Spec.Edition = "Standard"
	g.Spec.PriorityClassName = "high"
	g.Spec.PodLabels = map[string]string{"db": "prod", labelAzureIdentity: "true"}
	g.Spec.MSSQLConf = map[string]string{"sqlagent.enabled": "true", "traceflag.traceflag0": "1"}
	g.Spec.AdditionalEnvVars = []corev1.EnvVar{{Name: "MSSQL_AGENT_ENABLED"}, {Name: "MSSQL_COLLATION"}}
	g.Spec.Affinity = &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{}, PodAntiAffinity: &corev1.PodAntiAffinity{}}
	g.Spec.Backup.RestoreTest = &v1alpha1.RestoreTestSpec{StorageClassName: "hdd"}
	before := g.DeepCopy()
	run := &v1alpha1.RestoreTestRun{
		Databases: []v1alpha1.TestedDatabase{
			{Name: "a", Bytes: 4 * gib},
			{Name: "b", Bytes: 10 * gib},
			{Name: "c", Bytes: 6 * gib},
		},
	}
	i := sourceOf(g).buildInstance(run, "low")
	i.UID = "temporary"

	s := desired.For(i)
	spec := i.Spec
	for what, holds := range map[string]bool{
		"source unchanged": reflect.DeepEqual(g, before),
		"name": len(i.Name) <= 50 &&
			!strings.Contains(i.Name, "--") &&
			i.Name != sourceOf(group(g.Name+"x")).instanceName(),
		"server": spec.Image == "sql:22" && spec.Edition == "Standard" && spec.Backup == nil,
		"no agent": len(spec.MSSQLConf) == 1 &&
			len(spec.AdditionalEnvVars) == 1 &&
			spec.AdditionalEnvVars[0].Name == "MSSQL_COLLATION",
		"scheduling": spec.PriorityClassName == "low" &&
			spec.Affinity.NodeAffinity != nil &&
			spec.Affinity.PodAntiAffinity == nil,
		"labels": reflect.DeepEqual(spec.PodLabels, map[string]string{
			v1alpha1.LabelRestoreTestOf:   g.Name,
			"azure.workload.identity/use": "true",
		}),
		"volume": spec.Storage.DataVolumeSize.String() == "47Gi" &&
			*spec.Storage.StorageClassName == "hdd" &&
			spec.Storage.ReclaimPolicy == "Delete",
		"restore": spec.RestoreFrom.Archive == "archive-1" &&
			len(spec.RestoreFrom.Databases) == 3 &&
			spec.RestoreFrom.RecoveryKeySecretRef == nil,
		"owns its data": metav1.IsControlledBy(s.DataClaim("x"), i) && metav1.IsControlledBy(s.SASecret("x"), i),
	} {
		if !holds {
			t.Errorf("%s: %+v", what, i)
		}
	}

	run.Databases[0].Encrypted = true
	if sourceOf(g).buildInstance(run, "").Spec.RestoreFrom.RecoveryKeySecretRef.Name != g.Name+"-recovery" {
		t.Error("a database with TDE needs the recovery key")
	}

	i.OwnerReferences = nil
	if claim := desired.For(i).DataClaim("x"); len(claim.OwnerReferences) > 0 {
		t.Error("the volume of a copy of the manifest must outlive it")
	}
}
