package storetest

import (
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

func TestMemory_Conformance(t *testing.T) {
	Conformance(t, 1<<16, func(*testing.T) store.Store { return New() })
}

func TestMemory_CountsEachPageOfAListing(t *testing.T) {
	m := New()
	var keys []string
	for i := range 2*pageSize + 1 {
		keys = append(keys, fmt.Sprintf("%05d/a", i))
		m.Poke(keys[i], nil)
	}

	wantKeys(t, m, store.Query{}, keys...)

	if got := m.Requests(); got != (Requests{List: 3}) {
		t.Errorf("counted %+v", got)
	}
}

func TestMemory_IsSlowInVirtualTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := New()
		begin := time.Now()
		m.SetFaults(Faults{Latency: time.Minute, BytesPerSecond: 1})
		requireNoError(t, m.Put(t.Context(), "a", Bytes(60)))

		if took := time.Since(begin); took != 2*time.Minute {
			t.Errorf("took %s", took)
		}
	})
}

func TestCheck_TellsFaultsApart(t *testing.T) {
	locked := func(op Op, _ string) error {
		if op == OpPut || op == OpDelete {
			return &store.Error{Reason: store.ReasonLocked}
		}

		return nil
	}
	m := New()
	for _, c := range []struct {
		faults      Faults
		want        store.Reason
		onlyDeletes bool
	}{
		{faults: Faults{Down: true}, want: store.ReasonUnreachable, onlyDeletes: false},
		{faults: Faults{ReadOnly: true}, want: store.ReasonReadOnly, onlyDeletes: false},
		{faults: Faults{RefuseDeletes: true}, want: store.ReasonDenied, onlyDeletes: true},
		{faults: Faults{Before: locked}, want: store.ReasonLocked, onlyDeletes: true},
		{faults: Faults{}, want: "", onlyDeletes: false},
	} {
		m.SetFaults(c.faults)

		if _, err := store.Check(t.Context(), m, "probe"); store.ReasonOf(err) != c.want ||
			errors.Is(err, store.ErrCannotDelete) != c.onlyDeletes {
			t.Errorf("%+v: %v", c.faults, err)
		}
	}

	wantKeys(t, m, store.Query{})
}
