//go:build linux

package commitrule

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/instancetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
)

// slowHolder holds the Lease, and takes a second to return its state.
type slowHolder struct{ Authority }

func (slowHolder) HoldsLease() bool { return true }

func (slowHolder) State() lease.State {
	time.Sleep(time.Second)

	return lease.State{Record: &ag.Authority{}}
}

func TestWithoutSecondaries_ARenewalThatIsUnderWayDoesNotOutlastTheJoin(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()

	synctest.Test(t, func(t *testing.T) {
		server, _ := instancetest.NewServer(t, dir)
		server.View.RecordReading(local.State{Role: ag.RolePrimary})
		reconciler := NewReconciler(server, slowHolder{})
		requests := reconciler.asideRequests

		// This stands in for RuleLoop, which grants the request of each secondary.
		var granting sync.WaitGroup
		granting.Go(func() {
			for _, secondary := range []string{"ag1-1", "ag1-2"} {
				<-requests.newRequest
				requests.answerPending([]string{secondary}, ag.TaskAnswer{State: ag.TaskDone})
			}
		})

		done, err := reconciler.WithoutSecondaries(t.Context())
		if err != nil {
			t.Fatal(err)
		}

		granting.Wait()
		time.Sleep(asideRenewInterval + time.Second/2)
		done()
		time.Sleep(5 * time.Second)

		if aside, _, _ := requests.listCurrent(server.Clock.Now().Mono); len(aside) > 0 {
			t.Errorf("commits still proceed without %v", aside)
		}
	})
}
