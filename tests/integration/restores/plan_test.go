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

	if !p.Live ||
		!p.LogFirst ||
		!p.Until.Equal(w.moments[3]) ||
		p.Logs != 1 ||
		p.Differential.IsZero() ||
		p.Bytes == 0 ||
		p.EstimatedSeconds == 0 ||
		p.Zone != "UTC" ||
		len(p.Windows) != 1 ||
		len(p.Obstacles) > 0 ||
		!slices.Equal(p.Leftovers, []string{"ag1-2"}) {
		t.Errorf("got %+v", p)
	}

	if !slices.Equal(before, w.memory.Keys()) || w.memory.Requests().Download > 0 {
		t.Errorf("the plan has used the store: %+v", w.memory.Requests())
	}

	w.clean("copy")
	w.Until("a request is turned away", func() bool { return get().Code == http.StatusTooManyRequests })

	w.Drop("orders")

	p, err := w.Plan(t.Context(), managerapi.PlanQuery{Database: "orders", At: time.Now()})
	if err != nil || p.Live || p.LogFirst || len(p.Obstacles) != 1 || !p.Obstacles[0].Before.Equal(p.Windows[0].Until) {
		t.Errorf("after the last log of a dropped database: %+v, %v", p, err)
	}
}
