package failover

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

func TestPlan_WithoutAPrimaryHasNoPlaceholderForIt(t *testing.T) {
	t.Parallel()

	for _, o := range []*Options{{To: "a-1"}, {To: "a-1", maxLossSeconds: -1}} {
		o.Group = &v1alpha1.SQLServerAvailabilityGroup{}
		p := o.buildPlan(t.Context())

		text := fmt.Sprintf("%s %v", p.Title, p.Lines)
		if slices.Contains(strings.Fields(strings.NewReplacer("{", " ", "}", " ").Replace(text)), "-") {
			t.Errorf("a dash stands for the primary: %s", text)
		}
	}
}

func TestPlan_DoesNotVouchForACandidateWithoutAnOperator(t *testing.T) {
	t.Parallel()

	o := &Options{}
	o.Group = &v1alpha1.SQLServerAvailabilityGroup{}
	o.LacksOperator = true

	if text := o.describeChance("a-1"); !strings.Contains(text, "out of date") {
		t.Errorf("the plan says %q", text)
	}
}
