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
		"caught up":              {func(*facts) {}, stepWait},
		"behind":                 {func(f *facts) { f.target = late }, stepExtend},
		"behind without a way":   {func(f *facts) { f.target, f.stuck = late, true }, stepDrop},
		"not wanted for a while": {func(f *facts) { f.wanted, f.idle = false, keepFor/2 }, stepWait},
		"not wanted for long":    {func(f *facts) { f.wanted, f.idle = false, keepFor }, stepDrop},
		"failed":                 {func(f *facts) { f.restore = ag.TaskFailed }, stepWait},
		"promoted":               {func(f *facts) { f.role = ag.RolePrimary }, stepDrop},
		"joined and promoted":    {func(f *facts) { f.role, f.grouped = ag.RolePrimary, true }, stepRelease},
		"joining":                {func(f *facts) { f.listed, f.grouped = true, true }, stepWait},
		"joined":                 {func(f *facts) { f.listed, f.grouped, f.flowing = true, true, true }, stepRelease},
		"added":                  {func(f *facts) { f.listed = true }, stepJoin},
		"added too early":        {func(f *facts) { f.listed, f.restore = true, ag.TaskRunning }, stepDrop},
		"lacks log":              {func(f *facts) { f.listed, f.refused = true, true }, stepExtend},
		"lacks log for good":     {func(f *facts) { f.listed, f.refused, f.stuck = true, true, true }, stepDrop},
	} {
		f := facts{role: ag.RoleSecondary, wanted: true, target: early, restore: ag.TaskDone, exists: true, reached: early}
		if x.change(&f); next(f) != x.want {
			t.Errorf("%s: got %q, want %q", name, next(f), x.want)
		}
	}
}

func TestStanding_NeedsASynchronousSecondary(t *testing.T) {
	t.Parallel()
	ready, failed := ag.CopyState{Reached: late.String()}, ag.CopyState{Failure: "no space"}
	for name, x := range map[string]struct {
		synchronous, other ag.CopyState
		want               standing
	}{
		"both":                 {ready, ready, standing{enough: true}},
		"the other has failed": {ready, failed, standing{enough: true}},
		"it has failed":        {failed, ready, standing{failure: "a: no space"}},
		"it is behind":         {ag.CopyState{Reached: early.String(), Percent: 40}, ready, standing{behind: "a is restoring it (40 %)"}},
	} {
		if got := standingOf([]secondary{{"a", true, x.synchronous}, {"b", false, x.other}}, late); got != x.want {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}
