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
		"behind":    {change: func(f *facts) { f.target = late }, want: stepExtend},
		"behind without a way": {
			change: func(f *facts) {
				f.target = late
				f.stuck = true
			},
			want: stepDrop,
		},
		"not wanted for a while": {
			change: func(f *facts) {
				f.wanted = false
				f.idle = keepFor / 2
			},
			want: stepWait,
		},
		"not wanted for long": {
			change: func(f *facts) {
				f.wanted = false
				f.idle = keepFor
			},
			want: stepDrop,
		},
		"failed":   {change: func(f *facts) { f.restore = ag.TaskFailed }, want: stepWait},
		"promoted": {change: func(f *facts) { f.role = ag.RolePrimary }, want: stepDrop},
		"joined and promoted": {
			change: func(f *facts) {
				f.role = ag.RolePrimary
				f.grouped = true
			},
			want: stepRelease,
		},
		"joining": {
			change: func(f *facts) {
				f.listed = true
				f.grouped = true
			},
			want: stepWait,
		},
		"joined": {
			change: func(f *facts) {
				f.listed = true
				f.grouped = true
				f.flowing = true
			},
			want: stepRelease,
		},
		"added": {change: func(f *facts) { f.listed = true }, want: stepJoin},
		"added too early": {
			change: func(f *facts) {
				f.listed = true
				f.restore = ag.TaskRunning
			},
			want: stepDrop,
		},
		"lacks log": {
			change: func(f *facts) {
				f.listed = true
				f.refused = true
			},
			want: stepExtend,
		},
		"lacks log for good": {
			change: func(f *facts) {
				f.listed = true
				f.refused = true
				f.stuck = true
			},
			want: stepDrop,
		},
	} {
		f := facts{
			role:    ag.RoleSecondary,
			wanted:  true,
			target:  early,
			restore: ag.TaskDone,
			exists:  true,
			reached: early,
		}
		if x.change(&f); next(f) != x.want {
			t.Errorf("%s: got %q, want %q", name, next(f), x.want)
		}
	}
}

func TestStanding_NeedsASynchronousSecondary(t *testing.T) {
	t.Parallel()

	ready := ag.CopyState{Reached: late.String()}
	failed := ag.CopyState{Failure: "no space"}
	for name, x := range map[string]struct {
		synchronous, other ag.CopyState
		want               standing
	}{
		"both":                 {synchronous: ready, other: ready, want: standing{enough: true}},
		"the other has failed": {synchronous: ready, other: failed, want: standing{enough: true}},
		"it has failed":        {synchronous: failed, other: ready, want: standing{failure: "a: no space"}},
		"it is behind": {
			synchronous: ag.CopyState{Reached: early.String(), Percent: 40},
			other:       ready,
			want:        standing{behind: "a is restoring it (40 %)"},
		},
	} {
		if got := standingOf([]secondary{
			{name: "a", synchronous: true, CopyState: x.synchronous},
			{name: "b", synchronous: false, CopyState: x.other},
		}, late); got != x.want {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}
