package rules

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
)

func TestSlots_AFullBackupThatAHibernationHasMissedIsDueAndNotOverdue(t *testing.T) {
	t.Parallel()

	midnight := func(day int) time.Time { return time.Date(2026, 11, day, 0, 0, 0, 0, time.UTC) }

	schedule, err := NewSchedule(backup.Policy{
		Full:         "0 0 * * *",
		Differential: backup.Never,
		Sleep:        backup.Sleep{From: midnight(3).Add(time.Hour), Until: midnight(20).Add(time.Hour)},
	})
	if err != nil {
		t.Fatal(err)
	}

	afterWaking := schedule.Slots(midnight(20).Add(2*time.Hour), nil)
	if !afterWaking.Full.Equal(midnight(20)) {
		t.Errorf("the full backup is due since %s", afterWaking.Full)
	}

	if !afterWaking.Overdue.Equal(midnight(2)) {
		t.Errorf("after waking, the slot of %s is overdue", afterWaking.Overdue)
	}

	if overdue := schedule.Slots(midnight(21).Add(2*time.Hour), nil).Overdue; !overdue.Equal(midnight(20)) {
		t.Errorf("a day later, the slot of %s is overdue", overdue)
	}
}
