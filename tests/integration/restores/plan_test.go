//go:build linux

package restores

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
)

func TestPlan_ChangesNothingAndIsLimited(t *testing.T) {
	t.Parallel()
	w := newWorld(t, ".L.D.L.")
	w.Others = []objectsync.PeerReport{{Replica: "ag1-2", PeerDatabase: ag.PeerDatabase{Name: "copy"}}}
	before := w.memory.Keys()
	w.memory.ResetRequests()
	get := func() *httptest.ResponseRecorder {
		q, answer := managerapi.PlanQuery{Database: "orders", Name: "copy", At: w.moments[3]}, httptest.NewRecorder()
		w.ServePlan(answer, httptest.NewRequestWithContext(
			t.Context(), http.MethodGet, managerapi.PathRestorePlan+"?"+q.Values().Encode(), nil,
		))

		return answer
	}
	var p backup.RestorePlan
	w.Must(json.Unmarshal(get().Body.Bytes(), &p))

	switch {
	case !p.Live:
		t.Errorf("the database is not live: %+v", p)
	case !p.LogFirst:
		t.Errorf("no log backup is taken first: %+v", p)
	case !p.Until.Equal(w.moments[3]):
		t.Errorf("the plan does not end at %v: %+v", w.moments[3], p)
	case p.Logs != 1:
		t.Errorf("want one log backup: %+v", p)
	case p.Differential.IsZero():
		t.Errorf("the plan has no differential backup: %+v", p)
	case p.Bytes == 0:
		t.Errorf("the plan has no size: %+v", p)
	case p.EstimatedSeconds == 0:
		t.Errorf("the plan has no estimate: %+v", p)
	case p.Zone != "UTC":
		t.Errorf("the zone is not UTC: %+v", p)
	case len(p.Windows) != 1:
		t.Errorf("want one window: %+v", p)
	case len(p.Obstacles) > 0:
		t.Errorf("the plan has obstacles: %+v", p)
	case !slices.Equal(p.Leftovers, []string{"ag1-2"}):
		t.Errorf("the leftovers are not those of ag1-2: %+v", p)
	}

	if !slices.Equal(before, w.memory.Keys()) || w.memory.Requests().Download > 0 {
		t.Errorf("the plan has used the store: %+v", w.memory.Requests())
	}

	w.clean("copy")
	w.Until("a request is turned away", func() bool { return get().Code == http.StatusTooManyRequests })

	w.Drop("orders")

	p, err := w.Plan(t.Context(), managerapi.PlanQuery{Database: "orders", At: time.Now()})
	switch {
	case err != nil:
		t.Errorf("cannot plan: %v", err)
	case p.Live:
		t.Errorf("the dropped database is live: %+v", p)
	case p.LogFirst:
		t.Errorf("the plan takes a log backup of a dropped database: %+v", p)
	case len(p.Obstacles) != 1:
		t.Errorf("want one obstacle, got %+v", p.Obstacles)
	case !p.Obstacles[0].Before.Equal(p.Windows[0].Until):
		t.Errorf("the obstacle does not name the end of the window: %+v", p)
	}
}
