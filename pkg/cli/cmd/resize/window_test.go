package resize_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/verbtest"
)

func TestResize_SaysThatTheRestartWaitsForTheWindow(t *testing.T) {
	t.Parallel()

	closed := fmt.Sprintf("0 3 1 %d *", (time.Now().Month()+5)%12+1)
	const waits, plan = "a change is not applied yet", "a restart waits for the window that opens at"
	for name, c := range map[string]struct {
		schedule, flags string
		// scheduled are the conditions that the operator gives the reason RestartScheduled.
		scheduled []string
		code      exit.Code
		says, not []string
	}{
		"memory": {
			schedule:  closed,
			flags:     "--memory 4Gi",
			scheduled: []string{v1alpha1.ConditionRollingChange},
			code:      exit.OK,
			says:      []string{plan, "restart reports", waits, `"result": "Running"`, `"reason": "RestartScheduled"`},
			not:       []string{"resized"},
		},
		"a volume that needs a remount": {
			schedule:  closed,
			flags:     "--storage 20Gi",
			scheduled: []string{v1alpha1.ConditionRollingChange, v1alpha1.ConditionStorageResizing},
			code:      exit.OK,
			says:      []string{plan, waits, `"result": "Running"`},
			not:       []string{"resized"},
		},
		"a volume that grows online": {
			schedule:  closed,
			flags:     "--storage 20Gi",
			scheduled: []string{v1alpha1.ConditionRollingChange},
			code:      exit.OK,
			says:      []string{"resized"},
			not:       []string{`"result": "Running"`},
		},
		"an open window": {
			schedule:  "* * * * *",
			flags:     "--memory 4Gi",
			scheduled: nil,
			code:      exit.OK,
			says:      []string{"resized"},
			not:       []string{plan},
		},
		"an invalid window": {
			schedule:  "0 3 30 2 *",
			flags:     "--memory 4Gi",
			scheduled: nil,
			code:      exit.Refused,
			says:      []string{"never opens"},
			not:       nil,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := clitest.Start(t)

			i := verbtest.ReportsInstance()
			i.Spec.RestartWindow = &v1alpha1.RestartWindowSpec{Schedule: c.schedule, DurationSeconds: 3600}
			if c.scheduled != nil {
				i.Status.Conditions = nil
			}

			for _, kind := range c.scheduled {
				i.Status.Conditions = append(i.Status.Conditions, metav1.Condition{
					Type:               kind,
					Status:             "True",
					Reason:             v1alpha1.ReasonRestartScheduled,
					Message:            waits,
					ObservedGeneration: 2,
				})
			}

			a.Add(t, i)

			if len(c.scheduled) < 2 {
				verbtest.FakeInstanceOperator(t, a)
			}

			got := verbtest.Run(t, a, strings.Fields("resize reports --yes -o json --timeout 20s "+c.flags)...)
			text := strings.Join(strings.Fields(got.Stderr+got.Stdout), " ")
			if got.Code != c.code || (len(a.Writes()) > 0) != (c.code == exit.OK) {
				t.Errorf("want exit %d; writes: %v\n%s", c.code, a.Writes(), got)
			}

			for _, want := range c.says {
				if !strings.Contains(text, want) {
					t.Errorf("want %q\n%s", want, got)
				}
			}

			for _, wrong := range c.not {
				if strings.Contains(text, wrong) {
					t.Errorf("it says %q\n%s", wrong, got)
				}
			}
		})
	}
}

func TestResize_OfAGroupEndsWhenItsRestartsAreScheduled(t *testing.T) {
	t.Parallel()

	group := verbtest.Sales()
	group.Spec.RestartWindow = &v1alpha1.RestartWindowSpec{
		Schedule:        fmt.Sprintf("0 3 1 %d *", (time.Now().Month()+5)%12+1),
		DurationSeconds: 3600,
	}
	api := verbtest.StartResponding(t, group, verbtest.WithRollout(v1alpha1.ReasonRestartScheduled))

	verbtest.Run(t, api, strings.Fields("resize sales --memory 4Gi --yes -o json --timeout 20s")...).
		Want(t, exit.OK, "a restart waits for the window", `"reason": "RestartScheduled"`)
}
