package objectsync_test

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
)

func TestCaptureJobs(t *testing.T) {
	t.Parallel()

	capture, cleanup := objectsync.CaptureJobs([]string{
		"cdc.orders2_capture", "CDC.Orders_capture.A1ACBDED", "cdc.orders_capturex", "nightly",
	}, "orders")
	if capture != "CDC.Orders_capture.A1ACBDED" || cleanup != "" {
		t.Errorf("got %q and %q", capture, cleanup)
	}
}

// A cleanup deletes for good: a new primary deletes nothing that the last one would have kept.
func TestCapture_CleanupKeepsWhatTheLastPrimaryKept(t *testing.T) {
	t.Parallel()
	told := func(jobs ...ag.CaptureJob) objectsync.Capture { return objectsync.Capture{Known: true, Jobs: jobs} }
	cleanup := ag.CaptureJob{Database: "Orders", Kind: "cleanup", Retention: 20160}

	disabled := cleanup
	disabled.Disabled = true
	for name, x := range map[string]struct {
		last      objectsync.Capture
		none, has objectsync.CleanupStep // where the new primary has none, or has one
	}{
		"it ran":          {last: told(cleanup), none: objectsync.CleanupAdd, has: objectsync.CleanupEnable},
		"it was disabled": {last: told(disabled), none: objectsync.CleanupStays, has: objectsync.CleanupDisable},
		"there was none":  {last: told(), none: objectsync.CleanupStays, has: objectsync.CleanupDisable},
		"it is not known": {last: objectsync.Capture{}, none: objectsync.CleanupUnknown, has: objectsync.CleanupStays},
		"another database": {
			last: told(ag.CaptureJob{Database: "crm", Kind: "cleanup"}),
			none: objectsync.CleanupStays,
			has:  objectsync.CleanupDisable,
		},
	} {
		none, _ := x.last.Cleanup("orders", false)
		has, _ := x.last.Cleanup("orders", true)
		if none != x.none || has != x.has {
			t.Errorf("%s: got %d and %d, want %d and %d", name, none, has, x.none, x.has)
		}
	}
}
