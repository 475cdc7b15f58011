package overview

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/web"
)

func fleetOf(t *testing.T, w *fakeCluster) web.Look {
	return openFleet(t.Context(), w.collector(), w.watch, target("")).readView
}

func blocked(g *v1alpha1.SQLServerAvailabilityGroup) {
	g.Status.Phase = v1alpha1.PhaseBlocked
	g.Status.Reason = "no quorum"
	g.Status.PrimaryReplica = ""
	g.Status.Conditions[0] = metav1.Condition{
		Type:   v1alpha1.ConditionAvailable,
		Status: "False",
		Reason: v1alpha1.ReasonNoPrimary,
	}
	g.Status.ReplicaStatuses[0].Reachable = false
}

func TestFleet_PutsTheWorstFirst(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newFakeCluster(4)
		w.lag = 7
		w.change(3, blocked)
		w.change(2, func(g *v1alpha1.SQLServerAvailabilityGroup) {
			g.Status.Conditions = append(g.Status.Conditions, metav1.Condition{
				Type:   v1alpha1.ConditionBackupsHealthy,
				Status: "False",
			})
		})
		expect(t, read(t, fleetOf(t, w)),
			"1 down by a fault 1 with a problem or changing 2 healthy 1 with failing backups",
			"Possible loss prod/ g003 Writes down replica missing (g003-0) none 3/3 2 ? 20% data ?",
			"? prod/ g002 Writes OK, but backups are at risk",
			"backups failing prod/ g000 Healthy g000-0 3/3 2 14s 20% data 41m prod/ g001")
	})
}

func TestFleet_FollowsAWatch_AndFailsWhileTheAPIServerDoes(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newFakeCluster(3)
		look := fleetOf(t, w)
		read(t, look)
		w.change(1, blocked)
		w.watching.Delete(&w.groups[2])
		synctest.Wait()
		expect(t, read(t, look), "1 down by a fault 0 with a problem or changing 1 healthy")

		if n := w.count("list"); n != 1 {
			t.Errorf("%d lists", n)
		}

		gone := errors.New("gone")
		w.fail("probe", gone) // the watch stays open, and silent
		w.watching = nil
		w.change(0, blocked)

		if v, err := look(t.Context()); err == nil && (strings.Contains(string(v.Body), "g000") || len(v.Unseen) == 0) {
			t.Errorf("without the API server the page shows %s", v.Body)
		}

		w.fail("probe", nil)
		expect(t, read(t, look), "2 down by a fault")

		w.watching.Stop() // as the API server does from time to time
		w.change(2, blocked)
		synctest.Wait()
		expect(t, read(t, look), "3 down by a fault")
	})
}

func TestFleet_WorksWithFewRights(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newFakeCluster(30)
		w.fail("watch", errForbidden)
		w.fail("reports", cluster.ErrManagersForbidden)
		look := fleetOf(t, w)
		read(t, look)
		w.change(1, blocked)
		time.Sleep(2 * time.Second)
		expect(t, read(t, look), "1 down by a fault", "groups cannot be watched",
			"not allowed to get pods/proxy or create pods/portforward in namespace prod")

		if watches, reports := w.count("watch"), w.count("reports"); watches != 1 || reports != maxConcurrentSamples {
			t.Errorf("%d watches and %d requests for reports", watches, reports)
		}
	})
}

func TestFleet_AsksThePrimariesInTurn(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newFakeCluster(4 * maxConcurrentSamples)
		look := fleetOf(t, w)
		for i := 1; i <= 4; i++ {
			if n := strings.Count(read(t, look), "data 41m"); n != i*maxConcurrentSamples || w.count("reports") != n {
				t.Errorf("after %d looks: %d rows have a time, from %d requests", i, n, w.count("reports"))
			}

			time.Sleep(2 * time.Second)
		}

		w.fail("g000-0", errors.New("no route"))
		expect(t, read(t, look), "g000-0 3/3 2 ? 20% data ? prod/ g001", "no report from prod/g000-0")
	})
}

func TestFleet_ClaimsNoExternalBackupsThatNobodyDeclared(t *testing.T) {
	t.Parallel()

	for spec, want := range map[*v1alpha1.BackupSpec]string{
		nil:                               "no backups",
		{Mode: v1alpha1.BackupExternal}:   "external",
		{Mode: v1alpha1.BackupDiscardLog}: "no backups",
	} {
		synctest.Test(t, func(t *testing.T) {
			w := newFakeCluster(1)
			w.change(0, func(g *v1alpha1.SQLServerAvailabilityGroup) { g.Spec.Backup = spec })
			expect(t, read(t, fleetOf(t, w)), "20% data "+want)
		})
	}
}

func TestFleet_NamesTheProblemsOfAHealthyGroup(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newFakeCluster(1)
		w.change(0, func(g *v1alpha1.SQLServerAvailabilityGroup) {
			g.Status.UnavailableDatabases = []v1alpha1.UnavailableDatabase{{
				Name:   "old",
				Reason: v1alpha1.ReasonDatabaseOffline,
			}}
		})
		expect(t, read(t, fleetOf(t, w)), "g000 Healthy database offline")
	})
}

func TestFleet_CountsAFailoverAsDown(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newFakeCluster(1)
		w.change(0, func(g *v1alpha1.SQLServerAvailabilityGroup) {
			blocked(g)
			g.Status.Phase = v1alpha1.PhaseFailingOver
		})
		expect(t, read(t, fleetOf(t, w)), "1 down by a fault 0 with a problem", "g000 Writes down")
	})
}
