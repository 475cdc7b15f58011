package rules_test

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
)

func TestRetentionRuns_AStoreThatIsFullAgainGetsARunAfterAnHour(t *testing.T) {
	t.Parallel()

	ranAt := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	fullAgainAt := ranAt.Add(time.Minute)

	var runs rules.RetentionRuns
	runs.Record(ranAt, 7, ranAt)

	for after, want := range map[time.Duration]bool{59 * time.Minute: false, time.Hour: true} {
		if got := runs.CanFreeMore(ranAt.Add(after), 7, fullAgainAt); got != want {
			t.Errorf("after %s: %v, want %v", after, got, want)
		}
	}
}
