package backups

import (
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
)

func TestStartedEmpty_IsInTheVerdictAndLeavesTheServerHealthy(t *testing.T) {
	t.Parallel()

	f := backedUp()
	f.server.Group.Status.Phase = v1alpha1.PhaseHealthy
	f.of(0).Predecessors = &backup.Predecessors{Archives: []string{b}, Unrestored: []string{b}, Contents: "orders"}

	report := f.healthReport()
	f.server.Group.Status.Conditions = report.Conditions

	for source, findings := range report.Findings {
		diagnosis.Report(&f.server.Group.Status.Diagnosis, source, findings...)
	}

	found := diagnosis.Of(f.server.View)
	if !strings.Contains(found.Verdict(), b) || found.Impact() != diagnosis.NotRestored {
		t.Errorf("the verdict does not name the archive: %q, %v", found.Verdict(), found.Impact())
	}

	if found.Health != diagnosis.Healthy ||
		!meta.IsStatusConditionTrue(report.Conditions, v1alpha1.ConditionBackupsHealthy) {
		t.Errorf("the health is %v, with %+v", found.Health, report.Conditions)
	}

	if !slices.Equal(report.Status.EarlierArchives, []string{b}) {
		t.Errorf("the earlier archives are %v", report.Status.EarlierArchives)
	}
}

func TestStartedEmpty_EndsOnlyWithAnAnswerOfThePrimary(t *testing.T) {
	t.Parallel()

	f := backedUp()
	conditionAfter := func(found *backup.Predecessors) string {
		f.of(0).Predecessors = found

		condition := meta.FindStatusCondition(f.healthReport().Conditions, v1alpha1.ConditionStartedEmpty)
		if condition == nil {
			return "unchanged"
		}

		f.store()

		return string(condition.Status)
	}

	got := []string{
		conditionAfter(&backup.Predecessors{}),
		conditionAfter(&backup.Predecessors{Unrestored: []string{b}}),
		conditionAfter(nil),
		conditionAfter(&backup.Predecessors{}),
	}
	if want := []string{"unchanged", "True", "unchanged", "False"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
