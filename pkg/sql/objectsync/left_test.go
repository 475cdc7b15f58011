package objectsync_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
)

// People who had a group before it copied logins have created them on each server: one password has
// another hash on each.
func TestLogins_ThatWereLeftFollowTheNextChange(t *testing.T) {
	t.Parallel()
	web := login("web", "A1")
	app := login("app", "B2")
	here := objectsync.Server{
		Logins:    []ag.Login{login("web", "A1", password("their own")), login("app", "B2", password("their own"))},
		Databases: []string{"master"},
	}
	var primary, secondary objectsync.Record
	compare := func(epoch int64, now ...ag.Login) []string {
		r := objectsync.Plan(objectsync.List{
			Epoch:     epoch,
			Complete:  true,
			Logins:    now,
			LeftAlone: primary.LeftAlone,
			Changed:   primary.Changed,
		}, here, secondary, objectsync.Sync)
		secondary = r.Record

		return describeActions(r)
	}

	primary, _ = primary.WithReading(objectsync.Reading{FirstSinceStart: true, Now: []ag.Login{web, app}, Epoch: 1})
	left := []string{"app differs in password", "web differs in password"}
	if d := cmp.Diff(left, compare(1, web, app)); d != "" {
		t.Fatal(d)
	}

	changed := login("web", "A1", password("new"))

	primary, _ = primary.WithReading(objectsync.Reading{
		Before:              []ag.Login{web, app},
		Now:                 []ag.Login{changed, app},
		Epoch:               1,
		HasProofOfAuthority: true,
	})
	follows := []string{"alter web", "app differs in password"}
	if d := cmp.Diff(follows, compare(1, changed, app)); d != "" {
		t.Errorf("the new password of web would be unknown after a failover: %s", d)
	}

	// The next primary knows it too, so that a replica that was away gets it from there.
	primary, secondary = secondary, objectsync.Record{
		CopyingHasBegun: true,
		LeftAlone:       []objectsync.Ref{{Name: "web", SID: "A1"}, {Name: "app", SID: "B2"}},
	}

	primary, _ = primary.WithReading(objectsync.Reading{FirstSinceStart: true, Now: []ag.Login{changed, app}, Epoch: 2})
	if d := cmp.Diff(follows, compare(2, changed, app)); d != "" {
		t.Error(d)
	}
}

func TestJobs_ThatWereLeftFollowTheNextChange(t *testing.T) {
	t.Parallel()
	was := job("nightly", "a", true)
	now := job("nightly", "b", true)
	here := []ag.Job{job("nightly", "old", true)}
	primary, _ := objectsync.Jobs.RecordReading(objectsync.Record{}, objectsync.Reading{
		FirstSinceStart: true,
		Epoch:           1,
	}, nil, []ag.Job{was})

	changes, differences, secondary := objectsync.Jobs.Plan(
		objectsync.Jobs.ListForPeers(primary, []ag.Job{was}), 1, here, objectsync.Record{}, objectsync.Sync,
	)
	if len(changes) != 0 || len(differences) != 1 {
		t.Fatalf("at first: %d changes, %v", len(changes), differences)
	}

	primary, _ = objectsync.Jobs.RecordReading(
		primary, objectsync.Reading{Epoch: 1, HasProofOfAuthority: true}, []ag.Job{was}, []ag.Job{now},
	)

	changes, differences, secondary = objectsync.Jobs.Plan(
		objectsync.Jobs.ListForPeers(primary, []ag.Job{now}), 1, here, secondary, objectsync.Sync,
	)
	if len(changes) != 1 || len(differences) != 0 {
		t.Errorf("after a change on the primary: %d changes, %v", len(changes), differences)
	}

	if _, off := objectsync.PlanJobsOnSecondary(here, secondary, []ag.Job{now}); len(off) != 1 {
		t.Error("the job goes on running on two servers")
	}
}

// People who look at the differences first choose afterwards what becomes of them.
func TestLogins_ThatWereOnlyShownStayWhenCopyingBegins(t *testing.T) {
	t.Parallel()
	source := objectsync.List{Epoch: 1, Complete: true, Logins: []ag.Login{login("web", "A1"), login("app", "B2")}}
	here := objectsync.Server{
		Logins:    []ag.Login{login("web", "A1", password("their own")), login("app", "C3")},
		Databases: []string{"master"},
	}

	shown := objectsync.Plan(source, here, objectsync.Record{}, objectsync.Report)
	want := describeActions(objectsync.Plan(source, here, objectsync.Record{}, objectsync.Sync))
	if d := cmp.Diff(want, describeActions(objectsync.Plan(source, here, shown.Record, objectsync.Sync))); d != "" {
		t.Error(d)
	}
}
