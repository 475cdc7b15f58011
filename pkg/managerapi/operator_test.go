package managerapi_test

import (
	"crypto/tls"
	"net/http"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Only later instance managers resume what a secondary has suspended for its stop. After a return to release 0.1.0 the
// next pod gets one of that release.
func TestStepAside_IsRefusedUnderAnOperatorOfRelease010(t *testing.T) {
	t.Parallel()
	a := newAuthority(t)
	peer := serve(t, a)
	aside := func(want ag.TaskState) {
		t.Helper()

		answer, err := (&managerapi.Client{Credentials: a.material("ag-1")}).Task(t.Context(), peer,
			ag.Task{ID: "1", Kind: ag.TaskStepAside, AGUID: "g", Aside: &ag.AsideTask{Replica: "ag-1"}})
		if err != nil || answer.State != want {
			t.Fatalf("got %+v, %v; want %s", answer, err, want)
		}

		if want == ag.TaskRefused &&
			(answer.Error == nil || !strings.Contains(answer.Error.Message, "next pod of ag-1")) {
			t.Errorf("the reason is %v", answer.Error)
		}
	}
	aside(ag.TaskRunning) // no operator has asked yet

	released := http.Client{Transport: &http.Transport{
		DisableKeepAlives: true,
		TLSClientConfig: &tls.Config{
			Certificates:       []tls.Certificate{a.material(managerapi.ControllerName).Certificate},
			InsecureSkipVerify: true, //nolint:gosec // the test's own server
		},
	}}

	request, err := http.NewRequestWithContext(
		t.Context(), http.MethodGet, "https://"+peer.Address+managerapi.PathStatus, http.NoBody,
	)
	if err != nil {
		t.Fatal(err)
	}

	request.Header.Set("Content-Type", "application/json")

	response, err := released.Do(request)
	if err != nil || response.StatusCode != http.StatusOK {
		t.Fatalf("the operator of release 0.1.0: %v, %v", response, err)
	}

	_ = response.Body.Close()
	aside(ag.TaskRefused)

	if _, err := (&managerapi.Client{
		Credentials: a.material(managerapi.ControllerName),
	}).Status(t.Context(), peer); err != nil {
		t.Fatal(err)
	}

	aside(ag.TaskRunning) // the operator is upgraded again
}
