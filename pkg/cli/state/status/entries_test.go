package status

import (
	"slices"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

func TestLabelOfStep_TellsASequenceFromAlternatives(t *testing.T) {
	t.Parallel()

	steps := []advice.Step{advice.Do("Back up", ""), advice.Then("Check", ""), advice.Do("Fail over", "")}

	labels := []string{labelOfStep(steps, 0), labelOfStep(steps, 1), labelOfStep(steps, 2)}
	if want := []string{"", "Then", ""}; !slices.Equal(labels, want) {
		t.Errorf("the labels are %q, want %q", labels, want)
	}
}
