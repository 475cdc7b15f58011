//go:build linux

package monitor

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// CopiesInterval is the interval between readings for metrics. copiesTimeout is the initial timeout of a
// reading, which grows up to local.LongestReading. CopiesAge is the age after which a reading is omitted,
// because stale values look like a constant lag.
const (
	CopiesInterval = 15 * time.Second
	copiesTimeout  = 5 * time.Second
	CopiesAge      = 3 * CopiesInterval
)

// CopiesFresh is the age up to which a status request uses the last reading, which limits the load that
// requests can cause.
// After that it waits up to reportWait for a new one, which must leave time to answer: the plugin gives up after 2 s.
const (
	CopiesFresh = 2 * time.Second
	reportWait  = time.Second
)

// QueueLoop polls the queue sizes and the backlog on its own session, until ctx ends.
func (m *Monitor) QueueLoop(ctx context.Context) {
	s := m.NewSession()
	defer s.Close()
	ticker := time.NewTicker(CopiesInterval)
	defer ticker.Stop()

	limit := copiesTimeout
	for {
		var asked chan struct{}
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		case asked = <-m.copiesRequests:
		}

		limit = m.refreshCopies(ctx, s, limit)

		if asked != nil {
			close(asked)
		}
	}
}

// refreshCopies reads the state of the database copies into the view, unless the last reading is younger than
// CopiesFresh. It returns the timeout for the next reading.
func (m *Monitor) refreshCopies(ctx context.Context, s *local.Session, limit time.Duration) time.Duration {
	v := m.View.Snapshot()
	if !v.Accepted || !v.Serving() {
		s.Close()
		return limit
	}

	began := m.Clock.Now().Mono
	if v.Copies.Known && began-v.Copies.At < CopiesFresh {
		return limit
	}

	seen, err := m.readCopies(ctx, s, limit)
	if ctx.Err() != nil {
		return limit
	}

	m.LogOnce("metrics of databases", err)

	if err != nil {
		s.Close()
		m.View.Update(func(v *local.View) { v.CopiesProblem = err.Error() })

		if m.Clock.Now().Mono-began >= limit {
			limit = min(4*limit, local.LongestReading)
		}

		return limit
	}

	m.View.Update(func(v *local.View) {
		v.Copies = seen
		v.CopiesProblem = ""
	})
	m.refreshBacklog(ctx, s, seen.Copies, v.Local.Role == ag.RolePrimary)

	return limit
}

// requestCopiesReading requests a reading from QueueLoop and waits up to reportWait for it. After a timeout,
// the view keeps the last reading.
func (m *Monitor) requestCopiesReading(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, reportWait)
	defer cancel()

	done := make(chan struct{})
	select {
	case m.copiesRequests <- done:
	case <-ctx.Done():
		return
	}

	select {
	case <-done:
	case <-ctx.Done():
	}
}

func (m *Monitor) readCopies(ctx context.Context, s *local.Session, limit time.Duration) (local.Copies, error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()

	c, err := s.Open(ctx)
	if err != nil {
		return local.Copies{}, err
	}

	results, err := c.Query(ctx, tsql.ManagerCopies(m.Config.Group))
	if err != nil {
		return local.Copies{}, err
	}

	if len(results) != tsql.ManagerCopiesSets {
		return local.Copies{}, fmt.Errorf("the server returned %d result sets instead of %d",
			len(results), tsql.ManagerCopiesSets)
	}

	seen := local.Copies{Known: true, At: m.Clock.Now().Mono}
	for _, row := range results[0].All() {
		seen.Copies = append(seen.Copies, newCopy(row))
	}

	for _, row := range results[1].All() {
		seen.Endpoint, seen.EndpointUp = true, mssql.Word(row, "state", ag.EndpointStates) == ag.EndpointStarted
		seen.CertExpiry = row.Time("expiry_date")
	}

	seen.Seeding = newSeedings(results[2], results[3])

	return seen, nil
}

func newCopy(row mssql.Row) managerapi.Copy {
	const kilobyte = 1024
	c := managerapi.Copy{
		Replica:       strings.ToLower(row.Text("replica_server_name")),
		Database:      row.Text("database_name"),
		State:         string(mssql.Word(row, "database_state", ag.DatabaseStates)),
		Sync:          mssql.Word(row, "synchronization_state", ag.SyncStates),
		Suspended:     row.Bool("is_suspended"),
		SuspendReason: mssql.Word(row, "suspend_reason", ag.SuspendReasons),
		SendQueue:     nullableInt(row, "log_send_queue_size", kilobyte),
		RedoQueue:     nullableInt(row, "redo_queue_size", kilobyte),
		RedoRate:      row.Int("redo_rate") * kilobyte,
		LagSeconds:    nullableInt(row, "secondary_lag_seconds", 1),
		LogReuse:      row.Text("log_reuse"),
	}
	// SQL Server reports a lag of 0 for a suspended copy, however far behind it is.
	if c.Suspended || (c.Sync != ag.SyncSynchronized && c.Sync != ag.SyncSynchronizing) {
		c.LagSeconds = nil
	}

	return c
}

func nullableInt(row mssql.Row, column string, unit int64) *int64 {
	if row.Null(column) {
		return nil
	}

	v := row.Int(column) * unit

	return &v
}

func nullableTime(row mssql.Row, column string) *time.Time {
	t := row.Time(column)
	if row.Null(column) || t.IsZero() {
		return nil
	}

	return &t
}

// newSeedings returns the latest seeding of each database and replica, with the progress of its running stream. The
// rows of history must be sorted newest first.
func newSeedings(history, streams mssql.Result) []managerapi.Seeding {
	var out []managerapi.Seeding

	var urls []string
	known := map[string]bool{}
	for _, row := range history.All() {
		s := managerapi.Seeding{
			Replica:     strings.ToLower(row.Text("replica_server_name")),
			Database:    row.Text("database_name"),
			Source:      row.Bool("is_source"),
			State:       row.Text("current_state"),
			Failure:     row.Text("failure_state_desc"),
			Attempts:    row.Int("number_of_attempts"),
			StartedAt:   nullableTime(row, "start_time"),
			CompletedAt: nullableTime(row, "completion_time"),
		}
		key := s.Replica + "/" + s.Database
		if s.Replica == "" || s.Database == "" || known[key] {
			continue
		}

		known[key] = true
		out, urls = append(out, s), append(urls, row.Text("endpoint_url"))
	}

	for i := range out {
		s := &out[i]
		if s.CompletedAt != nil {
			continue
		}

		for _, row := range streams.All() {
			if !strings.EqualFold(row.Text("local_database_name"), s.Database) ||
				!isReplicaMachine(row.Text("remote_machine_name"), s.Replica, urls[i]) {
				continue
			}

			s.TransferredBytes = nullableInt(row, "transferred_size_bytes", 1)
			s.SizeBytes = nullableInt(row, "database_size_bytes", 1)

			s.BytesPerSecond = nullableInt(row, "transfer_rate_bytes_per_second", 1)
			s.EstimatedAt = nullableTime(row, "estimate_time_complete_utc")
			if text := row.Text("failure_message"); text != "" {
				s.Failure = text
			}
		}
	}

	return out
}

// isReplicaMachine reports whether machine, the remote end of a seeding stream, is the replica. The value is either an
// endpoint URL, such as TCP://host:5022, or a host name whose first label is the replica's name.
func isReplicaMachine(machine, replica, url string) bool {
	if strings.EqualFold(machine, url) {
		return true
	}

	host := strings.ToLower(machine)
	if _, after, ok := strings.Cut(host, "://"); ok {
		host = after
	}

	host, _, _ = strings.Cut(host, ":")
	host, _, _ = strings.Cut(host, ".")

	return host == replica
}
