package reinit_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/verbtest"
)

// recreateClaimAfterDeletion answers as an operator does once claim and pod are gone.
func recreateClaimAfterDeletion(t *testing.T, a *clitest.API) (done <-chan struct{}) {
	ended := make(chan struct{})
	go func() {
		defer close(ended)

		if a.Await(20*time.Second, func(r clitest.Request) bool {
			return r.Verb == "delete" && r.Resource == "pods" && !r.DryRun
		}) {
			a.Add(t, verbtest.DataClaim("new"))
		}
	}()

	return ended
}

func TestAReplicaIsFilledAnewItsVolumeBeforeItsPod(t *testing.T) {
	t.Parallel()

	begun := `[{"replica":"sales-2","by":"ann","reason":"reinit of volume old: disk"}]`
	for name, c := range map[string]struct {
		group []verbtest.GroupEdit
		args  string
	}{
		"from the beginning": {group: nil, args: "reinit sales sales-2 --yes --confirm=sales-2 --reason disk"},
		"where another call was interrupted": {
			group: []verbtest.GroupEdit{func(g *v1alpha1.SQLServerAvailabilityGroup) {
				g.Annotations = map[string]string{v1alpha1.AnnotationFenced: begun}
				verbtest.Reconcile(g)
			}},
			args: "reinit sales sales-2 --yes --confirm=sales-2",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := clitest.Start(t)
			a.Add(t, verbtest.Sales(c.group...), verbtest.DataClaim("old"), verbtest.PodOnNode("p"))
			verbtest.FakeGroupOperator(t, a)
			done := recreateClaimAfterDeletion(t, a)
			got := verbtest.Run(t, a, strings.Fields(c.args)...)
			<-done

			if got.Code != exit.OK || !strings.Contains(got.Stderr, "sales-2 reinitialized: synchronized") {
				t.Fatal(got)
			}

			var order []string
			for _, w := range a.Writes() {
				if w.Verb == "delete" {
					order = append(order, w.Resource+"/"+w.Name)
				}
			}

			if want := []string{"persistentvolumeclaims/data-sales-2", "pods/sales-2"}; !slices.Equal(order, want) {
				t.Errorf("deleted %v, want %v", order, want)
			}

			if text := verbtest.SalesAnnotations(a)[v1alpha1.AnnotationFenced]; text != "" {
				t.Errorf("the fence stands: %s", text)
			}

			if u := a.Get("persistentvolumeclaims", "prod", "data-sales-2"); u == nil || u.GetUID() != "new" {
				t.Errorf("the new claim was touched: %v", u)
			}
		})
	}
}

func TestACopyIsNotGivenUpWhereItMayBeNeeded(t *testing.T) {
	t.Parallel()

	set := func(change verbtest.GroupEdit) []func(*v1alpha1.SQLServerAvailabilityGroup) {
		return []verbtest.GroupEdit{change}
	}
	for name, c := range map[string]struct {
		group []verbtest.GroupEdit
		args  string
		code  exit.Code
		says  string
	}{
		"not asked": {
			group: nil,
			args:  "reinit sales sales-2 --yes",
			code:  exit.NotConfirmed,
			says:  "--yes --confirm=sales-2",
		},
		"another name": {
			group: nil,
			args:  "reinit sales sales-2 --yes --confirm=sales",
			code:  exit.NotConfirmed,
			says:  "it must be",
		},
		"the primary": {
			group: nil,
			args:  "reinit sales sales-0 --yes --confirm=sales-0",
			code:  exit.Refused,
			says:  "the others are seeded from it",
		},
		"nobody is primary": {
			group: set(func(g *v1alpha1.SQLServerAvailabilityGroup) { g.Status.PrimaryReplica = "" }),
			args:  "reinit sales sales-2 --yes --confirm=sales-2",
			code:  exit.Refused,
			says:  "it is unknown which replica has all the data",
		},
		"a paused group": {
			group: set(verbtest.Paused),
			args:  "reinit sales sales-2 --yes --confirm=sales-2",
			code:  exit.Refused,
			says:  "resume sales",
		},
		"fenced by a person": {
			group: set(func(g *v1alpha1.SQLServerAvailabilityGroup) {
				g.Annotations = map[string]string{v1alpha1.AnnotationFenced: `[{"replica":"sales-2","reason":"disk"}]`}
			}),
			args: "reinit sales sales-2 --yes --confirm=sales-2",
			code: exit.Refused,
			says: "fence off sales sales-2",
		},
		"it was primary once": {
			group: set(func(g *v1alpha1.SQLServerAvailabilityGroup) { g.Status.Authority.Stale = []string{"sales-2"} }),
			args:  "reinit sales sales-2 --yes --confirm=sales-2",
			code:  exit.NotConfirmed,
			says:  "--confirm=sales",
		},
		"the primary's copy of a database is damaged": {
			group: set(func(g *v1alpha1.SQLServerAvailabilityGroup) {
				g.Status.UnavailableDatabases = []v1alpha1.UnavailableDatabase{{Name: "crm", State: "SUSPECT"}}
			}),
			args: "reinit sales sales-2 --yes",
			code: exit.NotConfirmed,
			says: "sales-2 has a copy of crm, which is SUSPECT on the primary",
		},
		"it was primary once, and its commits would be lost": {
			group: set(func(g *v1alpha1.SQLServerAvailabilityGroup) { g.Status.Authority.Stale = []string{"sales-2"} }),
			args:  "reinit sales sales-2 --yes",
			code:  exit.NotConfirmed,
			says: "sales-2 is a former primary: it may hold acknowledged commits that no other replica has; " +
				"deleting its volume loses them",
		},
		"the last candidate, and the data would hang on one server": {
			group: set(verbtest.WithReplica(1, verbtest.NotPromotable("R12: behind"))),
			args:  "reinit sales sales-2 --yes",
			code:  exit.NotConfirmed,
			says: "until reseeding finishes, no replica can take over from sales-0; if sales-0 is lost too, " +
				"the data is lost",
		},
		"the primary keeps its log meanwhile": {
			group: nil,
			args:  "reinit sales sales-2 --yes",
			code:  exit.NotConfirmed,
			says:  "the primary cannot truncate its transaction log until the replica has caught up",
		},
		"the last candidate": {
			group: set(verbtest.WithReplica(1, verbtest.NotPromotable("R12: behind"))),
			args:  "reinit sales sales-2 --yes --confirm=sales-2",
			code:  exit.NotConfirmed,
			says:  "no replica can take over",
		},
		"begun, and asked again": {
			group: set(func(g *v1alpha1.SQLServerAvailabilityGroup) {
				g.Annotations = map[string]string{
					v1alpha1.AnnotationFenced: `[{"replica":"sales-2","reason":"reinit of volume old"}]`,
				}
				verbtest.Reconcile(g)
			}),
			args: "reinit sales sales-2 --yes",
			code: exit.NotConfirmed,
			says: "--yes --confirm=sales-2",
		},
		"begun, and the others fell away": {
			group: set(func(g *v1alpha1.SQLServerAvailabilityGroup) {
				g.Annotations = map[string]string{
					v1alpha1.AnnotationFenced: `[{"replica":"sales-2","reason":"reinit of volume old"}]`,
				}
				verbtest.Reconcile(g)
				g.Status.ReplicaStatuses[1].SynchronizationState = "SYNCHRONIZING"
			}),
			args: "reinit sales sales-2 --yes --confirm=sales-2",
			code: exit.NotConfirmed,
			says: "no replica can take over",
		},
		"no such replica": {
			group: nil,
			args:  "reinit sales sales-9 --yes --confirm=sales-9",
			code:  exit.NotFound,
			says:  "no replica sales-9",
		},
		"a trial": {group: nil, args: "reinit sales sales-2 --dry-run=client", code: exit.OK, says: ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := clitest.Start(t)
			a.Add(t, verbtest.Sales(c.group...), verbtest.DataClaim("old"), verbtest.PodOnNode("p"))

			got := verbtest.Run(t, a, strings.Fields(c.args)...)
			if got.Code != c.code || !strings.Contains(strings.Join(strings.Fields(got.Stderr), " "), c.says) {
				t.Errorf("want exit %d and %q\n%s", c.code, c.says, got)
			}

			if w := a.Writes(); len(w) > 0 {
				t.Errorf("written: %v", w)
			}
		})
	}

	a := clitest.Start(t)
	a.Add(t, verbtest.ReportsInstance())

	got := verbtest.Run(t, a, "reinit", "reports", "reports-0", "--yes", "--confirm=reports-0")
	if got.Code != exit.Refused ||
		!strings.Contains(got.Stderr, "no other replica has its data") {
		t.Errorf("an instance: %s", got)
	}
}

func TestNothingIsDeletedWhileNobodyIsPrimary(t *testing.T) {
	t.Parallel()
	a := clitest.Start(t)
	a.Add(t, verbtest.Sales(), verbtest.DataClaim("old"), verbtest.PodOnNode("p"))
	a.React(func(_ string, u *unstructured.Unstructured) { // the primary is lost in the moment of the fence
		if u.GetAnnotations()[v1alpha1.AnnotationFenced] == "" {
			return
		}

		var g v1alpha1.SQLServerAvailabilityGroup
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, &g); err != nil {
			t.Error(err)
			return
		}

		verbtest.Reconcile(&g)
		g.Status.PrimaryReplica = ""

		m, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&g)
		if err != nil {
			t.Error(err)
			return
		}

		u.Object = m
	})

	got := verbtest.Run(t, a, "reinit", "sales", "sales-2", "--yes", "--confirm=sales-2", "--timeout=1200ms")
	if got.Code != exit.Refused ||
		!strings.Contains(got.Stderr, "there is no primary") ||
		!strings.Contains(got.Stderr, "nothing was deleted; sales-2 stays fenced") {
		t.Error(got)
	}

	for _, w := range a.Writes() {
		if w.Verb == "delete" {
			t.Errorf("deleted: %v", w)
		}
	}
}

func TestAFillingThatIsInterruptedSaysThatTheFenceStays(t *testing.T) {
	t.Parallel()
	a := clitest.Start(t)
	a.Add(t, verbtest.Sales(), verbtest.DataClaim("old"), verbtest.PodOnNode("p"))
	// no operator responds
	got := verbtest.Run(t, a, "reinit", "sales", "sales-2", "--yes", "--confirm=sales-2", "--timeout=600ms")
	if got.Code != exit.Timeout ||
		!strings.Contains(got.Stderr, "sales-2 stays fenced") ||
		!strings.Contains(verbtest.SalesAnnotations(a)[v1alpha1.AnnotationFenced], "reinit of volume old") {
		t.Errorf("%s\n%v", got, verbtest.SalesAnnotations(a))
	}

	for _, w := range a.Writes() {
		if w.Verb == "delete" {
			t.Errorf("deleted before the server was stopped: %v", w)
		}
	}
}

// A developer may often fence and not delete: the replica would stay down for nothing.
func TestNothingIsFencedForADeletionThatIsForbidden(t *testing.T) {
	t.Parallel()

	for _, resource := range []string{"persistentvolumeclaims", "pods"} {
		a := clitest.Start(t)
		a.Add(t, verbtest.Sales(), verbtest.DataClaim("old"), verbtest.PodOnNode("p"))
		a.Forbid("delete", resource)

		got := verbtest.Run(t, a, "reinit", "sales", "sales-2", "--yes", "--confirm=sales-2", "--timeout=600ms")
		if got.Code != exit.Forbidden || !strings.Contains(got.Stderr, "delete on "+resource) || len(a.Writes()) > 0 {
			t.Errorf("%s: written: %v\n%s", resource, a.Writes(), got)
		}

		a.Add(t, verbtest.Sales(func(g *v1alpha1.SQLServerAvailabilityGroup) {
			g.Annotations = map[string]string{
				v1alpha1.AnnotationFenced: `[{"replica":"sales-2","reason":"reinit of volume old"}]`,
			}
			verbtest.Reconcile(g)
		}))
		verbtest.FakeGroupOperator(t, a)

		got = verbtest.Run(t, a, "reinit", "sales", "sales-2", "--yes", "--confirm=sales-2", "--timeout=5s")
		if got.Code != exit.Forbidden ||
			!strings.Contains(got.Stderr, "delete on "+resource) ||
			!strings.Contains(got.Stderr, "sales-2 stays fenced") {
			t.Errorf("%s, after the fence:\n%s", resource, got)
		}
	}
}

func TestReinit_NamesTheBackupsThatAreLostWithTheVolume(t *testing.T) {
	t.Parallel()

	for summary, want := range map[string]string{
		`{"spoolFiles":3,"spoolBytes":2048}`: "not in the store yet: 3 backups on sales-2 (2.0KB)",
		`"unreadable"`:                       "unknown whether sales-2 has backups",
		`{}`:                                 "",
	} {
		a := clitest.Start(t)
		a.Add(t, verbtest.Sales(func(g *v1alpha1.SQLServerAvailabilityGroup) {
			g.Spec.Backup = &v1alpha1.BackupSpec{}
		}), verbtest.DataClaim("old"))
		a.Page("sales-2", v1alpha1.PortProbes, "/status", `{"replica":"sales-2","backups":`+summary+`}`)

		got := verbtest.Run(t, a, "reinit", "sales", "sales-2", "--dry-run").String()
		if !strings.Contains(got, "Reinitialize") {
			t.Errorf("no plan in %s", got)
		}

		if !strings.Contains(got, want) {
			t.Errorf("want %q in %s", want, got)
		}

		if want == "" && strings.Contains(got, "backups") {
			t.Errorf("want nothing about backups in %s", got)
		}
	}
}

func TestReinit_KeepsWaitingAfterAFailedRead(t *testing.T) {
	t.Parallel()
	a := clitest.Start(t)
	a.Add(t, verbtest.Sales(), verbtest.DataClaim("old"), verbtest.PodOnNode("p"))
	verbtest.FakeGroupOperator(t, a)
	a.FailOnceAfterWrite("list", "persistentvolumeclaims")

	done := recreateClaimAfterDeletion(t, a)
	if got := verbtest.Run(
		t, a, "reinit", "sales", "sales-2", "--yes", "--confirm=sales-2", "--timeout=20s",
	); got.Code != exit.OK {
		t.Error(got)
	}

	<-done
}

func TestThePlanOfAReinitNamesDatabasesThatAreNotSeededAgain(t *testing.T) {
	t.Parallel()
	a := clitest.Start(t)
	a.Add(t, verbtest.Sales(verbtest.WithLeftBehindObjects), verbtest.DataClaim("old"), verbtest.PodOnNode("p"))

	if got := verbtest.Run(t, a, "reinit", "sales", "sales-2"); !strings.Contains(verbtest.OneLine(got.Stderr),
		"only on sales-2, and not on its new volume: database old") {
		t.Error(got)
	}
}

func TestReinitNamesWhatOnlyTheReplicaHas_AndNeedsTheNameOfTheGroup(t *testing.T) {
	t.Parallel()

	for says, edit := range map[string]verbtest.GroupEdit{
		"not on its new volume: database orders_before_1; job nightly": verbtest.WithOnlyCopies,
		"perhaps databases outside the group": func(g *v1alpha1.SQLServerAvailabilityGroup) {
			g.Status.Unreplicated = nil
		},
		"perhaps jobs, logins or other objects": func(g *v1alpha1.SQLServerAvailabilityGroup) {
			g.Status.Unreplicated[2].ObjectsCompared = false
		},
	} {
		a := clitest.Start(t)
		a.Add(t, verbtest.Sales(edit), verbtest.DataClaim("old"), verbtest.PodOnNode("p"))
		verbtest.Run(t, a, strings.Fields(verbtest.ReinitSales2)...).Want(t, exit.NotConfirmed, says)
	}
}

func TestReinitDeletesWhatItsPlanHasNamed(t *testing.T) {
	t.Parallel()

	a := clitest.Start(t)
	a.Add(t, verbtest.Sales(verbtest.WithOnlyCopies), verbtest.DataClaim("old"), verbtest.PodOnNode("p"))
	verbtest.FakeGroupOperator(t, a)

	done := recreateClaimAfterDeletion(t, a)
	verbtest.Run(t, a, "reinit", "sales", "sales-2", "--confirm=sales").Want(t, exit.OK, "sales-2 reinitialized")
	<-done
}

func TestReinitDeletesNothingThatAppearsAfterItsPlan(t *testing.T) {
	t.Parallel()

	a := clitest.Start(t)
	a.Add(t, verbtest.Sales(), verbtest.DataClaim("old"), verbtest.PodOnNode("p"))
	verbtest.FakeGroupOperator(t, a)
	verbtest.AfterEachWrite(t, a, verbtest.WithOnlyCopies)

	verbtest.Run(t, a, "reinit", "sales", "sales-2", "--yes", "--confirm=sales-2", "--timeout=20s").
		Want(t, exit.Refused, "only sales-2 has database orders_before_1", "nothing was deleted")
}

func TestReinitNamesAPendingClaim(t *testing.T) {
	t.Parallel()

	a := verbtest.StartOnSlowDisks(t, verbtest.WithFastClass, verbtest.FencedForRebuild("sales-2"), verbtest.Reconcile)
	verbtest.PutOnFastDisks(t, a, corev1.ClaimPending, "sales-2")
	verbtest.FakeGroupOperator(t, a)
	verbtest.AfterEachWrite(t, a, verbtest.WithReplica(2, func(r *v1alpha1.ReplicaStatus) {
		*r = v1alpha1.ReplicaStatus{Name: r.Name, AvailabilityMode: r.AvailabilityMode}
	}))

	got := verbtest.Run(t, a, strings.Fields(verbtest.ReinitSales2+" --timeout 900ms")...)
	got.Want(t, exit.Timeout, "PVC data-sales-2 has no volume yet")
	got.WantNo(t, "new volume of")
}

func TestReinitOffersTheFailoverIfThePrimarysLogIsDamaged(t *testing.T) {
	t.Parallel()

	a := clitest.Start(t)
	a.Add(t, verbtest.Sales(verbtest.WithDamagedLog), verbtest.DataClaim("old"), verbtest.PodOnNode("p"))

	verbtest.Run(t, a, "reinit", "sales", "sales-2", "--yes", "--confirm=sales-2", "--timeout=1s").
		Want(t, exit.NotConfirmed, "sales-2 has a copy of crm", "failover sales --dry-run")
}
