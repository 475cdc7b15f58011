package archive_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
)

// putOutside writes a set of orders, in the family of the group's, that a replica has outside the group.
func (f fixture) putOutside(server, id string, at int, first, last uint32) {
	s := set(id, "orders", "a", at, first, last)
	s.Server = server
	f.put(s)
}

func (f fixture) putDatabaseList(at int, databases ...serverset.Database) {
	list := serverset.Set{FormatVersion: 1, Group: "demo", Replica: "A", Databases: databases}
	must(f.PutServer(f.t.Context(), hour(at), must(json.Marshal(list))))
}

// withPrimaryA has backups of the group's orders from hour 10 to hour 12.
func withPrimaryA(t *testing.T) fixture {
	t.Helper()

	f := empty(t)
	check(f.PutTerm(t.Context(), chain.Term{Epoch: 1, Replica: "A", Since: hour(-1)}))
	f.putInGroup("f1", 10, 10, 10)
	f.putInGroup("l1", 12, 10, 11)

	return f
}

func (f fixture) putInGroup(id string, at int, first, last uint32) {
	s := set(id, "orders", "a", at, first, last)
	s.Epoch = 1
	s.TermSince = hour(-1)
	f.put(s)
}

func TestPlan_ACopyOnASecondaryNeverStandsForTheGroup(t *testing.T) {
	t.Parallel()

	f := withReturn(t)
	f.putOutside("B", "fcopy", 44, 40, 40)
	f.putOutside("B", "lcopy", 60, 40, 41)

	_, err := f.plan("orders", hour(45))
	failure, _ := errors.AsType[*chain.Unreachable](err)
	expect(t, "after the group's last log, it ends there", failure != nil && failure.Before.Equal(hour(43)), true)
	expect(t, "latest", f.steps("orders", time.Time{}), "f2 lc2")

	live := must(f.plan("orders", time.Time{})).Steps[1].Set
	live.ID = "lc3"
	live.Files = nil
	live.FirstLSN = live.LastLSN
	live.LastLSN = chain.NewLSN(1, 10, 1)
	live.End = hour(46)
	live.Finish = hour(46)
	f.put(live)

	expect(t, "once a log covers the moment", f.steps("orders", hour(45)), "f2 lc2 lc3")

	byReplica := must(f.Plan(t.Context(), archive.Request{Database: "orders", Server: "B", At: hour(45)}))
	expect(t, "asked for by its replica", ids(byReplica.Restore), "fcopy lcopy")

	for _, at := range []time.Time{hour(45), hour(50), {}} {
		listed, _, err := f.DatabasesAt(t.Context(), at)
		check(err)
		expect(t, fmt.Sprint("the server has the group's at ", at), len(listed) == 1 && listed[0].Server == "", true)
	}
}

func TestTimeline_MarksTheWindowsOfACopyBesideTheGroup(t *testing.T) {
	t.Parallel()

	f := withPrimaryA(t)
	f.putOutside("A", "fbefore", 1, 1, 1)
	f.putOutside("A", "lbefore", 3, 1, 2)
	check(f.PutTerm(t.Context(), chain.Term{Epoch: 2, Replica: "B", Since: hour(13), Forced: true}))
	f.putOutside("A", "fcopy", 14, 40, 40)

	timeline, _, err := f.TimelineOf(t.Context(), "orders")
	check(err)

	var ends []float64
	for _, d := range timeline.Databases {
		for _, w := range d.WindowsOfName() {
			ends = append(ends, w.Until.Sub(start).Hours())
		}
	}

	expect(t, "the hours at which the windows end", fmt.Sprint(ends), "[12 3]")
}

func TestPlan_FollowsADatabaseIntoAndOutOfTheGroup(t *testing.T) {
	t.Parallel()

	f := withPrimaryA(t)
	f.putOutside("A", "fbefore", 1, 1, 1)
	f.putOutside("A", "lbefore", 3, 1, 2)
	f.putOutside("A", "fleft", 14, 20, 20)
	f.putOutside("A", "lleft", 16, 20, 21)

	expect(t, "before it joins", f.steps("orders", hour(2)), "fbefore lbefore")
	expect(t, "in the group", f.steps("orders", hour(11)), "f1 l1")
	expect(t, "after it has left", f.steps("orders", time.Time{}), "fleft lleft")

	check(f.PutTerm(t.Context(), chain.Term{Epoch: 2, Replica: "B", Since: hour(17)}))
	f.putOutside("A", "lbehind", 18, 21, 22)
	expect(t, "left behind by a failover", f.steps("orders", time.Time{}), "fleft lleft lbehind")

	joined := set("fagain", "orders", "a", 20, 30, 30)
	joined.Epoch = 2
	joined.TermSince = hour(17)
	f.put(joined)

	expect(t, "between two times in the group", f.steps("orders", hour(15)), "fleft lleft")
	expect(t, "in the group again", f.steps("orders", time.Time{}), "fagain")
}

func TestPlan_TakesACopyOnASecondaryOnceTheGroupHasNoSuchDatabase(t *testing.T) {
	t.Parallel()

	f := withPrimaryA(t)
	f.putOutside("B", "fcopy", 5, 40, 40)
	f.putOutside("B", "lcopy", 20, 40, 41)
	f.putDatabaseList(4, serverset.Database{Name: "orders", Grouped: true})
	f.putDatabaseList(13, serverset.Database{Name: "orders", Grouped: true})
	f.putDatabaseList(15, serverset.Database{Name: "orders"})
	f.putDatabaseList(16)

	for name, at := range map[string]int{
		"the group's backups have expired": 6,
		"they have stopped":                14,
		"it is being replaced":             15,
	} {
		_, err := f.plan("orders", hour(at))
		expect(t, name+": refused", err != nil, true)
	}

	expect(t, "it was dropped", f.steps("orders", hour(16)), "fcopy lcopy")
}

func TestPlan_SaysWhetherALaterLogBackupCanCoverTheMoment(t *testing.T) {
	t.Parallel()

	f := withPrimaryA(t)
	f.putInGroup("l3", 16, 12, 13)
	f.putInGroup("f2", 18, 14, 14)

	for name, c := range map[string]struct {
		in     fixture
		at     int
		passed bool
	}{
		"the tail of an abandoned primary": {in: withReturn(t), at: 35, passed: true},
		"after the newest log":             {in: withReturn(t), at: 44},
		"a log is lost":                    {in: f, at: 13, passed: true},
		"between a log and a full backup":  {in: f, at: 17},
	} {
		_, err := c.in.plan("orders", hour(c.at))

		failure, refused := errors.AsType[*chain.Unreachable](err)
		expect(t, name, refused && failure.WaitingIsUseless == c.passed, true)
	}
}
