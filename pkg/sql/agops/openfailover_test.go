package agops

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// lateRefusal is a session that refuses its statement after ten minutes.
type lateRefusal struct {
	mssql.Conn
	closed chan time.Time
}

func (c lateRefusal) Close() error { c.closed <- time.Now(); return nil }

func (lateRefusal) Query(ctx context.Context, _ string) ([]mssql.Result, error) {
	select {
	case <-ctx.Done():
		return nil, &ag.Error{Kind: ag.ErrTimeout}
	case <-time.After(10 * time.Minute):
		return nil, &ag.Error{Kind: ag.ErrMsg, Number: ag.MsgNotSynchronized}
	}
}

func TestAFailoverStaysOpenOnlyWhileItsGrantIsSeen(t *testing.T) {
	t.Parallel()

	promoting := &ag.Operation{Phase: ag.PhasePromoting}
	for name, c := range map[string]struct {
		record      ag.Authority
		every, open time.Duration
		answers     int
	}{
		"attended": {
			record:  ag.Authority{Epoch: 2, Operation: promoting},
			every:   time.Minute,
			open:    10 * time.Minute,
			answers: 1,
		},
		"given up": {
			record:  ag.Authority{Epoch: 3, Operation: promoting},
			every:   time.Minute,
			open:    statementTimeout + time.Minute,
			answers: 0,
		},
		"canceled": {
			record:  ag.Authority{Epoch: 2},
			every:   time.Minute,
			open:    statementTimeout + time.Minute,
			answers: 0,
		},
		"no passes": {
			record:  ag.Authority{Epoch: 2, Operation: promoting},
			every:   time.Hour,
			open:    openFailoverTimeout,
			answers: 0,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				var o openFailovers
				conn := lateRefusal{closed: make(chan time.Time, 1)}
				began := time.Now()
				answers := 0
				ctx, cancel := context.WithTimeout(t.Context(), statementTimeout)
				defer cancel()

				if err := o.sendFailover(ctx, "uid", ag.Promote{Epoch: 2}, conn, ""); err == nil {
					t.Fatal("want a timeout")
				}

				passes := time.Tick(c.every)
				for range 12 {
					<-passes
					answers += len(o.collectLateOutcome("uid", c.record, ag.Snapshot{}))
				}

				if open := (<-conn.closed).Sub(began); open != c.open || answers != c.answers {
					t.Errorf("open for %s with %d answers, want %s with %d", open, answers, c.open, c.answers)
				}
			})
		})
	}
}
