//go:build linux

package monitor

import (
	"fmt"
	"strconv"
	"testing"
	"time"

	"k8s.io/utils/ptr"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

func TestProgress(t *testing.T) {
	t.Parallel()
	revert := func(done float64) position { return position{kind: ag.WorkReverting, doneShare: done} }

	undo := func(lsn string) position { return position{doneShare: unknownShare, undoLSN: lsn} }
	redo := func(n int64) position {
		return position{kind: ag.WorkRecovering, doneShare: unknownShare, redoQueue: &n}
	}
	for name, tt := range map[string]struct {
		readings []position
		want     string
	}{
		"first reading": {readings: []position{revert(.25)}, want: "reverting 25 -1 false"},
		"advances": {
			readings: []position{revert(unknownShare), revert(.25), revert(.5)},
			want:     "reverting 50 360 true",
		},
		"stands still": {
			readings: []position{revert(.25), revert(.5), revert(.5), revert(.5)},
			want:     "reverting 50 -1 false",
		},
		"starts over": {
			readings: []position{revert(.25), revert(.5), revert(0), revert(0)},
			want:     "reverting 0 -1 false",
		},
		"the next phase":     {readings: []position{revert(.25), revert(.5), revert(0)}, want: "reverting 0 -1 true"},
		"the next work":      {readings: []position{undo("10"), undo("9"), revert(0)}, want: "reverting 0 -1 true"},
		"only a redo queue":  {readings: []position{redo(400), redo(300)}, want: "recovering -1 540 true"},
		"only an LSN":        {readings: []position{undo("10"), undo("9")}, want: "rolling back -1 -1 true"},
		"the rollback ended": {readings: []position{undo("10"), undo("9"), undo("")}, want: ""},
		"redo is no undo":    {readings: []position{undo("9"), undo("10")}, want: ""},
	} {
		var all progressTracker
		got := ""
		for i, p := range tt.readings {
			got = ""
			for _, w := range all.recordReadings([]position{p}, time.Duration(i)*3*time.Minute) {
				got = fmt.Sprintf(
					"%s %d %d %t", w.Kind, ptr.Deref(w.Percent, -1), ptr.Deref(w.LeftSeconds, -1), w.Advancing,
				)
			}
		}

		if got != tt.want {
			t.Errorf("%s: %q, want %q", name, got, tt.want)
		}
	}
}

func TestProgress_TheRedoQueueCountsWhileThePercentageStands(t *testing.T) {
	t.Parallel()
	rows := backlogRows{
		requests: mssql.Result{
			Columns: []string{"name", "millionths", "rolls_back"},
			Rows:    [][]any{{"db", int64(5), int64(0)}},
		}.All(),
	}
	read := func(queue int64) []position {
		return rows.positionsOf([]managerapi.Copy{{
			Database:  "db",
			State:     string(ag.DatabaseRecovering),
			RedoQueue: &queue,
		}})
	}
	var all progressTracker
	all.recordReadings(read(400), 0)

	if w := all.recordReadings(read(300), time.Minute); !w[0].Advancing {
		t.Errorf("%+v", w)
	}
}

func TestProgress_OfARollbackInAnOnlineDatabase(t *testing.T) {
	t.Parallel()

	for name, tt := range map[string]struct {
		shares []float64
		want   bool
	}{
		"seen once":    {shares: []float64{.1}, want: false},
		"advances":     {shares: []float64{.1, .2}, want: true},
		"stands still": {shares: []float64{.1, .2, .2, .2}, want: false},
		"has ended":    {shares: []float64{.1, .2, unknownShare}, want: false},
	} {
		var (
			tracker progressTracker
			backlog *ag.Backlog
		)

		for i, share := range tt.shares {
			reading := position{kind: ag.WorkRollingBack, doneShare: share, undoLSN: strconv.Itoa(9 - i)}
			backlog = tracker.recordBacklog(nil, []position{reading}, time.Duration(i)*3*time.Minute)
		}

		if backlog.RollsBackOnline != tt.want || len(backlog.Work) > 0 {
			t.Errorf("%s: the backlog is %+v", name, backlog)
		}
	}
}
