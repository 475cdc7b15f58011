package events

import (
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestLoginNotices_HaveOneEventEach(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	objects := &ag.ServerObjects{Notices: []ag.LoginNotice{
		{Reason: ag.NoticeDropped, Names: []string{"web", "app"}, At: now},
		{Reason: ag.NoticeReplaced, Names: []string{"etl (replaced 1a2b3c4d)"}, At: now},
	}}
	var snap ag.Snapshot

	var status []v1alpha1.LoginNotice
	var events []string
	for _, seen := range []*ag.ServerObjects{nil, objects, nil, objects, nil} { // it does not answer in between
		now = now.Add(5 * time.Minute)
		snap.Replicas = []ag.Replica{{Name: "ag1-1", Manager: ag.ManagerStatus{Objects: seen}}}

		next := LoginNotices(status, snap, now)
		for _, e := range loginEvents(status, next) {
			events = append(events, e.Reason+" "+e.Note)
		}

		status = next
	}

	if len(events) != 2 {
		t.Fatalf("want two events, got %q", events)
	}

	if !strings.HasPrefix(events[0], "LoginDropped dropped on ag1-1") {
		t.Errorf("the start of the first event %q lacks %q", events[0], "LoginDropped dropped on ag1-1")
	}

	if !strings.Contains(events[0], "web, app") {
		t.Errorf("the first event %q lacks %q", events[0], "web, app")
	}

	if !strings.Contains(events[1], "etl (replaced") {
		t.Errorf("the second event %q lacks %q", events[1], "etl (replaced")
	}

	if len(status) != 0 {
		t.Errorf("after 25 minutes the status still has %v", status)
	}
}
