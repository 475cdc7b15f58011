package storeseed

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

var early, late = chain.NewLSN(1, 1, 1), chain.NewLSN(2, 1, 1)

func TestNext(t *testing.T) {
	t.Parallel()

	for name, x := range map[string]struct {
		change func(*facts)
		want   step
	}{
		"caught up": {change: func(*facts) {}, want: stepWait},
		"behind":    {change: func(f *facts) { f.targetLSN = late }, want: stepApplyMoreLogs},
		"behind without a way": {
			change: func(f *facts) {
				f.targetLSN = late
				f.noMoreLogs = true
			},
			want: stepDrop,
		},
		"not wanted for a while": {
			change: func(f *facts) {
				f.wanted = false
				f.unwantedFor = unwantedCopyRetention / 2
			},
			want: stepWait,
		},
		"not wanted for long": {
			change: func(f *facts) {
				f.wanted = false
				f.unwantedFor = unwantedCopyRetention
			},
			want: stepDrop,
		},
		"failed":   {change: func(f *facts) { f.restoreState = ag.TaskFailed }, want: stepWait},
		"promoted": {change: func(f *facts) { f.role = ag.RolePrimary }, want: stepDrop},
		"joined and promoted": {
			change: func(f *facts) {
				f.role = ag.RolePrimary
				f.hasJoined = true
			},
			want: stepRelease,
		},
		"joining": {
			change: func(f *facts) {
				f.isInGroup = true
				f.hasJoined = true
			},
			want: stepWait,
		},
		"joined": {
			change: func(f *facts) {
				f.isInGroup = true
				f.hasJoined = true
				f.receivesLog = true
			},
			want: stepRelease,
		},
		"added": {change: func(f *facts) { f.isInGroup = true }, want: stepJoin},
		"added too early": {
			change: func(f *facts) {
				f.isInGroup = true
				f.restoreState = ag.TaskRunning
			},
			want: stepDrop,
		},
		"lacks log": {
			change: func(f *facts) {
				f.isInGroup = true
				f.joinRefused = true
			},
			want: stepApplyMoreLogs,
		},
		"lacks log for good": {
			change: func(f *facts) {
				f.isInGroup = true
				f.joinRefused = true
				f.noMoreLogs = true
			},
			want: stepDrop,
		},
	} {
		f := facts{
			role:         ag.RoleSecondary,
			wanted:       true,
			targetLSN:    early,
			restoreState: ag.TaskDone,
			copyExists:   true,
			restoredLSN:  early,
		}
		if x.change(&f); chooseStep(f) != x.want {
			t.Errorf("%s: got %q, want %q", name, chooseStep(f), x.want)
		}
	}
}

func TestStanding_NeedsASynchronousSecondary(t *testing.T) {
	t.Parallel()

	ready := ag.CopyState{NextLSN: late.String()}
	failed := ag.CopyState{Failure: "no space"}
	for name, x := range map[string]struct {
		synchronous, other ag.CopyState
		want               copiesSummary
	}{
		"both":                 {synchronous: ready, other: ready, want: copiesSummary{syncCopyIsReady: true}},
		"the other has failed": {synchronous: ready, other: failed, want: copiesSummary{syncCopyIsReady: true}},
		"it has failed":        {synchronous: failed, other: ready, want: copiesSummary{failure: "a: no space"}},
		"it is behind": {
			synchronous: ag.CopyState{NextLSN: early.String(), Percent: 40},
			other:       ready,
			want:        copiesSummary{laggingCopy: "a is restoring it (40 %)"},
		},
	} {
		if got := summarizeCopies([]secondary{
			{name: "a", synchronous: true, CopyState: x.synchronous},
			{name: "b", synchronous: false, CopyState: x.other},
		}, late); got != x.want {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}
