package kubestore_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestMemory_KeepsLongerTimings(t *testing.T) {
	t.Parallel()
	want := []ag.RunTiming{{
		PodUID: "u",
		Nonce:  "n",
		Timing: ag.Timing{
			ProofValidity:    5500 * time.Millisecond,
			StatementTimeout: 2 * time.Second,
			WriteLease:       time.Minute,
			ClockMargin:      1500 * time.Millisecond,
		},
	}}
	var s v1alpha1.SQLServerAvailabilityGroupStatus
	kubestore.SetMemory(&s, ag.Memory{Timings: want})

	if d := cmp.Diff(want, kubestore.MemoryFromStatus(&s).Timings); d != "" {
		t.Errorf("timings (-written +read)\n%s", d)
	}
}
