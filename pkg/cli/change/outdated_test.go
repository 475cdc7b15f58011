package change_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/help/rights"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/tests/released"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/verbtest"
)

const frozenByPolicy = "frozen by policy"

// stoppingCommands stop a server or discard something, and succeed as dry runs on the fixture of the plans.
var stoppingCommands = []string{
	"restart sales", "restart sales sales-2", "reinit sales sales-2", "resize sales --cpu 2",
	"patch sales --image mssql:new",
	"scale sales --replicas 2", "hibernate sales", restoreOrders + " --replace",
}

// outdatings are the ways in which the plugin learns that the status of sales is out of date.
var outdatings = map[string]func(*testing.T, *clitest.API, *v1alpha1.SQLServerAvailabilityGroup){
	frozenByPolicy: func(t *testing.T, api *clitest.API, group *v1alpha1.SQLServerAvailabilityGroup) {
		t.Helper()
		api.Add(t, verbtest.StatusNotice(group, frozenByPolicy))
	},
	"it lacks the latest promotion": func(t *testing.T, api *clitest.API, group *v1alpha1.SQLServerAvailabilityGroup) {
		t.Helper()
		api.Add(t, verbtest.GroupLease(t, group, ag.Authority{Epoch: 4, Holder: verbtest.RunOf("sales-0")}, 0))
	},
}

func startInEpoch3(t *testing.T) (*clitest.API, *v1alpha1.SQLServerAvailabilityGroup) {
	t.Helper()

	fixture := newPlanFixture(func(s *planFixture) {
		s.standby.UID = "sales-uid"
		s.standby.Status.Authority = &v1alpha1.AuthorityStatus{Epoch: 3, Holder: "sales-0"}
	})

	return fixture.start(t), fixture.standby
}

func TestOutdatedStatus_RefusesEachVerbThatStopsOrDiscards(t *testing.T) {
	t.Parallel()

	for why, outdate := range outdatings {
		for _, line := range stoppingCommands {
			t.Run(why+"/"+line, func(t *testing.T) {
				t.Parallel()

				api, group := startInEpoch3(t)
				verbtest.Run(t, api, strings.Fields(line+" --dry-run")...).Want(t, exit.OK)

				outdate(t, api, group)
				api.Forget()

				for _, flags := range []string{" --dry-run", " --yes --timeout=1s"} {
					verbtest.Run(t, api, strings.Fields(line+flags)...).Want(t, exit.Refused, why)
				}

				if slices.ContainsFunc(api.Writes(), func(r clitest.Request) bool { return r.Namespace != "" }) {
					t.Errorf("the verb has written %v", api.Writes())
				}
			})
		}
	}
}

// A new verb that asks for confirmation must be classed, so that it cannot stop a server unchecked by oversight.
func TestOutdatedStatus_EachChangingVerbIsClassed(t *testing.T) {
	t.Parallel()

	others := []string{
		// This has a test in its package.
		"cutover",
		// These ask for a typed name, so the same check refuses them.
		"database drop", "backup release",
		// These can be needed in an outage.
		"failover", "fence on", "fence off", "reopen", "wake", "resume", "pause", "cancel",
		// These stop no server by themselves, and their plans do not rest on the state of the replicas.
		"create ag", "create instance", "database add", "database import", "database cutover", "database cancel",
		"database init", "login add", "login import", "backup configure", "backup create", "backup delete",
		"backup test", "rotate password", "rotate certificates", "rotate encryption", "uninstall",
	}

	var visit func(*cobra.Command)
	visit = func(command *cobra.Command) {
		verb := rights.Path(command)
		isTested := slices.ContainsFunc(stoppingCommands, func(line string) bool {
			return strings.HasPrefix(line, verb+" ")
		})

		if command.Flags().Lookup("confirm") != nil && !isTested && !slices.Contains(others, verb) {
			t.Errorf("say what %q does while the status is out of date", verb)
		}

		for _, child := range command.Commands() {
			visit(child)
		}
	}

	streams, _, _, _ := iostreams.Test()
	visit(cli.NewRoot("kubectl-mssql", streams))
}

func TestOutdatedStatus_RefusesNoVerbThatStopsNothing(t *testing.T) {
	t.Parallel()

	api, group := startInEpoch3(t)
	outdatings[frozenByPolicy](t, api, group)

	for _, line := range []string{
		"failover sales", "pause sales", "resize sales --storage 20Gi", "scale sales --replicas 5",
		"fence off sales sales-2", "backup create sales", restoreOrders,
	} {
		verbtest.Run(t, api, strings.Fields(line+" --dry-run")...).Want(t, exit.OK)
	}
}

func TestOutdatedStatus_AFenceIsConfirmedByName(t *testing.T) {
	t.Parallel()

	api, group := startInEpoch3(t)
	outdatings[frozenByPolicy](t, api, group)

	fence := strings.Fields("fence on sales sales-2 --yes --wait=false --timeout=50ms")
	verbtest.Run(t, api, fence...).Want(t, exit.NotConfirmed, frozenByPolicy, "may stop all writes")

	verbtest.Run(t, api, append(fence, "--confirm=sales-2")...)

	if verbtest.SalesAnnotations(api)[v1alpha1.AnnotationFenced] == "" {
		t.Error("the confirmed fence is not set")
	}
}

// The instance managers obey a fence without the operator, and without it the status stands still.
func TestOutdatedStatus_NoFenceIsSetUnaskedWithoutAnOperator(t *testing.T) {
	t.Parallel()

	api, _ := startInEpoch3(t)
	api.Add(t, operatorDeployment(0))

	const why = "no operator is running to update it"
	verbtest.Run(t, api, strings.Fields("fence on sales sales-2 --timeout=1s")...).Want(t, exit.NotConfirmed, why)
	verbtest.Run(t, api, strings.Fields("reinit sales sales-2 --dry-run")...).Want(t, exit.Refused, why)
}

func TestOutdatedStatus_IsCheckedAgainAfterThePrompt(t *testing.T) {
	t.Parallel()

	api, group := startInEpoch3(t)
	person := verbtest.AnswerAfter("sales-2", func() { outdatings[frozenByPolicy](t, api, group) })

	person.Run(t, api, "reinit", "sales", "sales-2", "--timeout=1s").Want(t, exit.Refused, frozenByPolicy)
}

func TestOutdatedStatus_IsNotGuessedWithoutEventsAndLease(t *testing.T) {
	t.Parallel()

	reinit := strings.Fields("reinit sales sales-2 --dry-run")

	for status, want := range map[int32]exit.Code{
		http.StatusForbidden:           exit.Forbidden,
		http.StatusInternalServerError: exit.Refused,
	} {
		api, _ := startInEpoch3(t)

		api.Refuse("get", "leases", status)
		verbtest.Run(t, api, reinit...).Want(t, exit.OK)

		api.Refuse("list", "events", status)
		verbtest.Run(t, api, reinit...).Want(t, want, "cannot tell the present state")
	}
}

func TestReleased_AFrozenStatusHidesNoStopAndNoReturn(t *testing.T) {
	released.CheckSince(t, "0.7.0", "frozen status", func(t *testing.T, r *released.Release) {
		t.Helper()

		api, group := startInEpoch3(t)
		outdatings[frozenByPolicy](t, api, group)

		if verbtest.Run(t, api, "reinit", "sales", "sales-2", "--dry-run").Code != exit.OK {
			r.Broken("a replica is stopped on it", "that is refused")
		}

		record := ag.Authority{Epoch: 3, Holder: verbtest.RunOf("sales-0")}
		api.Add(t, verbtest.GroupLease(t, group, record, time.Minute))

		record.Epoch++
		person := verbtest.AnswerAfter("sales", func() { verbtest.SetRecord(t, api, group, record) })

		force := strings.Fields("failover sales --to sales-1 --allow-data-loss --timeout=50ms")
		if person.Run(t, api, force...).Code == exit.Refused {
			r.Broken("a failover is forced after the primary has returned", "that is refused")
		}
	})
}

// The status froze before the fence, and still shows the replica as synchronized.
func TestOutdatedStatus_ProvesNoChangeDone(t *testing.T) {
	t.Parallel()

	group := verbtest.Sales(func(g *v1alpha1.SQLServerAvailabilityGroup) {
		g.UID = "sales-uid"
		g.Annotations = map[string]string{v1alpha1.AnnotationFenced: `[{"replica":"sales-2"}]`}
	})

	api := clitest.Start(t)
	api.Add(t, group, verbtest.StatusNotice(group, frozenByPolicy))

	outcome := verbtest.Run(t, api, strings.Fields("fence off sales sales-2 --timeout=1s")...)
	outcome.Want(t, exit.Timeout, "sales-2 unfenced", frozenByPolicy)
	outcome.WantNo(t, "is back")
}

func TestOutdatedStatus_IsNoProofThatARequestHasNotStarted(t *testing.T) {
	t.Parallel()

	group := verbtest.Sales(verbtest.WithRequest(v1alpha1.Request{ID: "fo-1", Kind: v1alpha1.RequestFailover}))
	group.UID = "sales-uid"

	api := clitest.Start(t)
	api.Add(t, group, verbtest.StatusNotice(group, frozenByPolicy))

	outcome := verbtest.Run(t, api, "cancel", "fo-1", "--dry-run")
	outcome.Want(t, exit.OK, frozenByPolicy)
	outcome.WantNo(t, "has not started")
}

func TestOutdatedStatus_APlanSaysWhatTheLackOfAnOperatorMeans(t *testing.T) {
	t.Parallel()

	api, _ := startInEpoch3(t)
	api.Add(t, operatorDeployment(0))

	verbtest.Run(t, api, strings.Fields("scale sales --replicas 2 --dry-run")...).Want(t, exit.OK, "may be out of date")

	for _, verb := range []string{"on", "off"} {
		verbtest.Run(t, api, "fence", verb, "sales", "sales-2", "--dry-run").WantNo(t, "nothing happens")
	}
}
