package objectsync_test

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
)

func TestCaptureJobs(t *testing.T) {
	t.Parallel()
	capture, cleanup := objectsync.CaptureJobs([]string{"cdc.orders2_capture", "CDC.Orders_capture.A1ACBDED", "cdc.orders_capturex", "nightly"}, "orders")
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
		"it ran":           {told(cleanup), objectsync.CleanupAdd, objectsync.CleanupRuns},
		"it was disabled":  {told(disabled), objectsync.CleanupStays, objectsync.CleanupRests},
		"there was none":   {told(), objectsync.CleanupStays, objectsync.CleanupRests},
		"it is not known":  {objectsync.Capture{}, objectsync.CleanupUnknown, objectsync.CleanupStays},
		"another database": {told(ag.CaptureJob{Database: "crm", Kind: "cleanup"}), objectsync.CleanupStays, objectsync.CleanupRests},
	} {
		none, _ := x.last.Cleanup("orders", false)
		has, _ := x.last.Cleanup("orders", true)
		if none != x.none || has != x.has {
			t.Errorf("%s: got %d and %d, want %d and %d", name, none, has, x.none, x.has)
		}
	}
}
