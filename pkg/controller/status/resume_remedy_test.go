package status

import (
	"strings"
	"testing"
)

func TestDescribeResume_SaysHowManyDatabasesTheCommandAffects(t *testing.T) {
	t.Parallel()

	for suspended, want := range map[int]string{3: "all 3 databases", 100: "the first 20 of 100 databases"} {
		got := describeResume(min(suspended, maxResumedDatabases), suspended)
		if !strings.Contains(got, want+", which discards") {
			t.Errorf("%d suspended: got %q, want %q and the cost", suspended, got, want)
		}
	}
}
