package e2e

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
)

// surveyedWithin is how long an instance manager may need to see a change of a live database.
const surveyedWithin = 35 * time.Second

// backedUpInstance is an instance whose database orders gets numbered rows.
type backedUpInstance struct {
	*player
	// rows has, for each row, when it was sent and when it was acknowledged.
	rows   []backup.Window
	copies int
}

// TestDriftOfBackups changes a database or its store behind the operator's back. One log interval later, each time that
// a screen offers restores with exactly its rows, no screen offers less than a restore, and no loss is understated.
func TestDriftOfBackups(t *testing.T) {
	e := suite(t, "drift")
	e.startStore(t)

	sql := func(batch string) func(*backedUpInstance) {
		return func(b *backedUpInstance) { b.e.query(b.t, b.name, "master", batch) }
	}
	deleteObjects := func(prefix, suffix string) func(*backedUpInstance) {
		return func(b *backedUpInstance) {
			stored := b.e.archiveOf(b.t, b.name)
			for _, key := range stored.keys(b.t, prefix) {
				if strings.HasSuffix(key, suffix) {
					stored.delete(b.t, key)
				}
			}
		}
	}

	for name, c := range map[string]struct {
		change func(*backedUpInstance)
		// isIdle is true if no row is written after the change.
		isIdle bool
		shows  string
	}{
		"emptied": {change: deleteObjects("", ""), shows: "backups of orders are gone"},
		"nologs":  {change: deleteObjects("data/", ".trn"), shows: "backups of orders are gone"},
		"offline": {change: sql("ALTER DATABASE orders SET OFFLINE WITH ROLLBACK IMMEDIATE"), isIdle: true, shows: "OFFLINE"},
		"foreign": {change: sql("BACKUP LOG orders TO DISK = N'NUL'"), shows: "by other software"},
		"idle":    {change: sql("CREATE DATABASE scratch"), isIdle: true, shows: "scratch"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			b := e.createBackedUpInstance(t, "drift-"+name)
			b.writeFor(2 * logInterval)
			c.change(b)

			if changedAt := time.Now(); c.isIdle {
				eventually(
					t,
					"surveyed",
					time.Second,
					time.Minute,
					func() bool { return time.Since(changedAt) > surveyedWithin },
				)
			} else {
				b.writeFor(logInterval + 10*time.Second)
			}

			if screen := b.command("kubectl mssql status " + b.name).stdout; !strings.Contains(
				strings.Join(strings.Fields(screen), " "), c.shows) {
				t.Errorf("status does not say %q:\n%s", c.shows, screen)
			}

			b.checkScreens()
		})
	}
}

func (e *env) createBackedUpInstance(t *testing.T, name string) *backedUpInstance {
	t.Helper()

	b := &backedUpInstance{
		player: incident{server: "instance", hasBackups: true, neverStarts: true}.createServer(t, e, name),
	}
	b.runAll([]string{
		"kubectl mssql status {name} -w --until healthy --timeout 5m",
		"kubectl mssql database add {name} orders --yes",
		awaitLogBackup,
	})
	e.query(t, name, "orders", "CREATE TABLE dbo.numbered (n int)")

	return b
}

// writeFor adds a row every few seconds.
func (b *backedUpInstance) writeFor(duration time.Duration) {
	began := time.Now()
	eventually(b.t, "written", 3*time.Second, duration+time.Minute, func() bool {
		sent := time.Now()
		b.e.query(b.t, b.name, "orders", fmt.Sprintf("INSERT dbo.numbered VALUES (%d)", len(b.rows)))
		b.rows = append(b.rows, backup.Window{From: sent, Until: time.Now()})

		return time.Since(began) > duration
	})
}

func (b *backedUpInstance) readJSON(command string, into any) {
	b.t.Helper()

	if err := json.Unmarshal([]byte(b.command(command+" -o json").stdout), into); err != nil {
		b.t.Fatalf("%s: %v", command, err)
	}
}

// checkScreens holds status, list and backup list to what restores bring back.
func (b *backedUpInstance) checkScreens() {
	var shown struct {
		Backups struct {
			RestorableFrom, RestorableUntil time.Time
			ByDatabase                      []backup.Restorable
		}
	}

	b.readJSON("kubectl mssql status "+b.name, &shown)
	b.t.Logf("status: %+v", shown.Backups)

	orders := shown.Backups.ByDatabase[0]
	windows := b.e.windows(b.t, b.name, "orders")
	newest := windows[len(windows)-1]

	// The store alone has what the screens call saved.
	if saved := b.restoreTo(orders.Until); saved < b.countAcknowledged(orders.SavedUntil) {
		b.t.Errorf("the store has %d rows, but all is called saved until %s", saved, orders.SavedUntil)
	}

	b.checkLossInList(orders.SavedUntil)

	offered := []time.Time{
		orders.From,
		shown.Backups.RestorableFrom,
		shown.Backups.RestorableUntil,
		newest.From,
		newest.Until,
	}
	slices.SortFunc(offered, time.Time.Compare)

	for _, at := range slices.CompactFunc(offered, time.Time.Equal) {
		if !at.IsZero() && b.restoreTo(at) < 0 {
			b.t.Errorf("%s is offered, and cannot be restored", at)
		}
	}

	if isRestored := b.restoreTo(time.Now().Add(-time.Second)) >= 0; isRestored != orders.LiveLog {
		b.t.Errorf("a restore to the present succeeds: %t, but status says %+v", isRestored, orders)
	}
}

// checkLossInList requires that list, if it has a figure, states no smaller loss than the newest backups allow.
func (b *backedUpInstance) checkLossInList(savedUntil time.Time) {
	var list struct {
		Items []struct {
			Name                string
			PossibleLossSeconds *int64
		}
	}

	asked := time.Now()
	b.readJSON("kubectl mssql list", &list)

	windows := b.e.windows(b.t, b.name, "orders")
	stored := b.countAcknowledged(
		slices.MaxFunc([]time.Time{savedUntil, windows[len(windows)-1].Until}, time.Time.Compare),
	)

	for _, item := range list.Items {
		if item.Name != b.name || item.PossibleLossSeconds == nil {
			continue
		}

		if b.countAcknowledged(asked.Add(-time.Duration(*item.PossibleLossSeconds)*time.Second)) > stored {
			b.t.Errorf("list states a loss of %d s, but the store has only %d rows", *item.PossibleLossSeconds, stored)
		}
	}
}

func (b *backedUpInstance) countAcknowledged(until time.Time) int {
	return len(slices.DeleteFunc(slices.Clone(b.rows), func(row backup.Window) bool { return row.Until.After(until) }))
}

// restoreTo restores orders to a moment, checks the rows, and returns their number. It returns -1 after a refusal.
func (b *backedUpInstance) restoreTo(at time.Time) int {
	b.t.Helper()

	b.copies++
	name := fmt.Sprintf("%s_%d", strings.ReplaceAll(b.name, "-", "_"), b.copies)

	if b.e.restoreOrders(b.t, b.name, name, "--at", at.Format(time.RFC3339Nano)).code != 0 {
		return -1
	}

	count := 0

	for _, value := range b.e.query(b.t, b.name, name,
		"IF OBJECT_ID(N'dbo.numbered') IS NOT NULL SELECT n FROM dbo.numbered ORDER BY n") {
		if value != strconv.Itoa(count) || b.rows[count].From.After(at) {
			b.t.Fatalf("the restore to %s has the row %s in the place %d", at, value, count)
		}

		count++
	}

	if want := b.countAcknowledged(at); count < want {
		b.t.Errorf("the restore to %s has %d rows, want %d", at, count, want)
	}

	return count
}
