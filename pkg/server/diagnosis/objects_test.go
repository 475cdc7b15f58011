package diagnosis

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

func TestOfObjects_TheStateOfWritesNamesAnApplicationThatIsKeptOut(t *testing.T) {
	t.Parallel()

	view := server.Of(&v1alpha1.SQLServerInstance{ObjectMeta: metav1.ObjectMeta{Name: "shop"}})
	degraded := func(reason string) []metav1.Condition {
		return []metav1.Condition{{Type: v1alpha1.ConditionDegraded, Status: metav1.ConditionTrue, Reason: reason}}
	}

	login := v1alpha1.SQLServerLogin{ObjectMeta: metav1.ObjectMeta{Name: "web"}}
	login.Spec.ServerRef.Name = "shop"
	login.Status.Binding = &v1alpha1.LoginBinding{}

	for reason, want := range map[string]string{
		reasons.LoginLockedOut:         "writes by web down",
		v1alpha1.ReasonPasswordDiffers: "writes by web down",
		v1alpha1.ReasonDropped:         "writes by web down",
		reasons.RightsDenied:           "writes by web may fail",
		v1alpha1.ReasonStatementFailed: "",
	} {
		login.Status.Conditions = degraded(reason)

		found := Diagnose(State{Writes: WritesOK}, OfObjects(view, nil, []v1alpha1.SQLServerLogin{login}))
		if got := found.WritesToSome(); got != want {
			t.Errorf("%s: got %q, want %q", reason, got, want)
		}
	}

	database := v1alpha1.SQLServerDatabase{ObjectMeta: metav1.ObjectMeta{Name: "orders"}}
	database.Spec.ServerRef.Name = "shop"
	database.Status.Conditions = degraded(v1alpha1.ReasonDropped)

	found := Diagnose(State{Writes: WritesOK}, OfObjects(view, []v1alpha1.SQLServerDatabase{database}, nil))
	if got := found.WritesToSome(); got != "writes to orders down" {
		t.Errorf("for a dropped database: %q", got)
	}
}

func TestDiagnose_EachOfAFewDatabasesGetsAStepThatFollowsTheLast(t *testing.T) {
	t.Parallel()

	var findings []Finding
	for _, name := range "abcdefgh" {
		finding := New(v1alpha1.ReasonDatabaseOffline, NoImpact, "offline", advice.Do("Open it", "open "+string(name)))
		finding.Database = string(name)
		findings = append(findings, finding)
	}

	steps := Diagnose(State{Writes: WritesOK}, findings).Causes[0].Steps
	if len(steps) != maxFindingsOfCheck || steps[0].Continues || !steps[1].Continues {
		t.Errorf("got %+v", steps)
	}
}

func TestTitle_NamesTheCauseThatKeepsWritersOut(t *testing.T) {
	t.Parallel()

	lockedOut := New(reasons.LoginLockedOut, Impaired, "login web is disabled")
	lockedOut.Login = "web"

	found := Diagnose(State{Writes: WritesOK}, []Finding{New(ReasonNotFailoverReady, NoFailover, "none"), lockedOut})
	if want := found.Causes[1].Title() + " · 1 other problem"; found.Title() != want {
		t.Errorf("got %q, want %q", found.Verdict(), want)
	}
}
