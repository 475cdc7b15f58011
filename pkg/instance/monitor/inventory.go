//go:build linux

package monitor

import (
	"context"
	"encoding/json"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// Everyone who may view the server can ask for its inventory, so pauses limit the load on SQL Server.
const (
	// catalogPause is the shortest pause between two readings of the databases. The pause is also at least as long as
	// the last reading.
	catalogPause   = 250 * time.Millisecond
	catalogTimeout = 3 * time.Second

	// historyLifetime is the shortest time for which a reading of msdb is served again. That time is also at least
	// historyLifetimeFactor times as long as the reading, which searches all backup sets.
	historyLifetime       = 2 * time.Second
	historyLifetimeFactor = 20
	historyTimeout        = 2 * time.Second
)

// inventoryReadings holds the last readings from which an inventory is built.
type inventoryReadings struct {
	catalog, history sharedReading
}

// sharedReading is the last result of a query that requests cause.
type sharedReading struct {
	// begun counts the readings that have begun.
	begun atomic.Int64

	mu   sync.Mutex
	rows []mssql.Row
	err  error
	// nextAt is the earliest time for the next reading.
	nextAt time.Duration
}

// serveInventory writes the user databases of this server as JSON.
func (m *Monitor) serveInventory(w http.ResponseWriter, r *http.Request) {
	// Other requests share a reading, so it must not end with this one.
	ctx := context.WithoutCancel(r.Context())

	rows, err := m.readCatalog(ctx)
	if err != nil {
		http.Error(w, "SQL Server does not list its databases: "+err.Error(), http.StatusFailedDependency)
		return
	}

	inventory := managerapi.Inventory{Replica: m.Identity.Pod}

	var lastBackups map[string]time.Time
	if r.URL.Query().Has(managerapi.ParameterHistory) {
		if lastBackups, err = m.findLastBackups(ctx); err != nil {
			inventory.HistoryProblem = err.Error()
		}
	}

	kept := m.keptDatabases()
	for _, row := range rows {
		database := newListedDatabase(row)
		database.LastBackup = lastBackups[database.Name]
		database.Kept = kept[database.Name]
		inventory.Databases = append(inventory.Databases, database)
	}

	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	_ = json.NewEncoder(w).Encode(inventory) // this fails only if the connection is closed
}

// readCatalog returns the rows of [tsql.DatabaseCatalog] from a reading that begins after the call, so that they lack a
// database that was just dropped. All calls that wait for a reading share it.
func (m *Monitor) readCatalog(ctx context.Context) ([]mssql.Row, error) {
	reading := &m.inventory.catalog
	begunEarlier := reading.begun.Load()

	reading.mu.Lock()
	defer reading.mu.Unlock()

	if reading.begun.Load() > begunEarlier {
		return reading.rows, reading.err
	}

	if pause := reading.nextAt - m.Clock.Now().Mono; pause > 0 {
		local.Sleep(ctx, pause)
	}

	took := m.renewReading(ctx, reading, catalogTimeout, tsql.DatabaseCatalog())
	reading.nextAt = m.Clock.Now().Mono + max(catalogPause, took)

	return reading.rows, reading.err
}

// readHistory returns the rows of [tsql.LastBackups], from the last reading if that is recent.
func (m *Monitor) readHistory(ctx context.Context) ([]mssql.Row, error) {
	reading := &m.inventory.history
	reading.mu.Lock()
	defer reading.mu.Unlock()

	if m.Clock.Now().Mono >= reading.nextAt {
		took := m.renewReading(ctx, reading, historyTimeout, tsql.LastBackups(m.Options.Ephemeral...))
		reading.nextAt = m.Clock.Now().Mono + max(historyLifetime, historyLifetimeFactor*took)
	}

	return reading.rows, reading.err
}

// renewReading runs a query, stores its result, and returns how long it took. The caller holds the reading's lock.
func (m *Monitor) renewReading(
	ctx context.Context,
	reading *sharedReading,
	timeout time.Duration,
	query string,
) time.Duration {
	began := m.Clock.Now().Mono
	reading.begun.Add(1)
	reading.rows, reading.err = m.SysadminRows(ctx, timeout, query)

	return m.Clock.Now().Mono - began
}

// findLastBackups returns when this server last backed up each database. It leaves out the backups of an earlier
// database with the same name, if the view has the family of the present one.
func (m *Monitor) findLastBackups(ctx context.Context) (map[string]time.Time, error) {
	rows, err := m.readHistory(ctx)
	if err != nil {
		return nil, err
	}

	families := map[string]string{}
	if history := m.View.Snapshot().Backups; history != nil {
		for _, database := range history.Databases {
			families[database.Name] = database.Family
		}
	}

	lastBackups := map[string]time.Time{}
	for _, row := range rows {
		name, finish := row.Text(tsql.DatabaseName), row.Time(tsql.BackupFinish)

		isOfEarlierDatabase := families[name] != "" && families[name] != row.Text(tsql.DatabaseFamily)
		if !isOfEarlierDatabase && finish.After(lastBackups[name]) {
			lastBackups[name] = finish
		}
	}

	return lastBackups, nil
}

// keptDatabases returns the databases that replacements keep on this server, or are about to keep, by their new names.
func (m *Monitor) keptDatabases() map[string]*managerapi.KeptDatabase {
	kept := map[string]*managerapi.KeptDatabase{}
	for _, note := range m.Objects.Get().Replacements {
		if note.Ended.IsZero() || note.KeepsOldDatabase {
			kept[note.Task.KeptName()] = &managerapi.KeptDatabase{
				FormerName:  note.Task.Source.Database,
				RequestedAt: note.Task.At,
				GUID:        note.Old,
				HasEnded:    !note.Ended.IsZero(),
			}
		}
	}

	return kept
}

// newListedDatabase converts a row of [tsql.DatabaseCatalog].
func newListedDatabase(row mssql.Row) managerapi.ListedDatabase {
	const pageBytes = 8192

	return managerapi.ListedDatabase{
		Name:          row.Text(tsql.DatabaseName),
		InGroup:       row.Bool(tsql.DatabaseGrouped),
		State:         mssql.EnumValue(row, tsql.DatabaseState, ag.DatabaseStates),
		RecoveryModel: mssql.EnumValue(row, tsql.DatabaseModel, ag.RecoveryModels),
		SizeBytes:     nullableInt(row, tsql.DatabasePages, pageBytes),
	}
}
