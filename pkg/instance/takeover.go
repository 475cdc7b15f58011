//go:build linux

package instance

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/sqlservr"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

const (
	// takeoverLoginTimeout is how long a server may take to accept a login, which includes an upgrade of master.
	takeoverLoginTimeout = 10 * time.Minute
	// dropGroupTimeout covers DROP AVAILABILITY GROUP and its effect, which was seen to arrive a minute late.
	dropGroupTimeout = 5 * time.Minute
	// settleTimeout is how long a database may stay RECOVERING or RECOVERY_PENDING after it has left its group.
	settleTimeout = 5 * time.Minute
	// closedCopiesInterval is how often the databases that a takeover has left closed are read.
	closedCopiesInterval = 10 * time.Second
	// takeoverStepTimeout limits each of the two starts. The recovery of a database may have to undo much.
	takeoverStepTimeout = 6 * time.Hour
)

// takeOverVolume turns the volume of another group's replica into that of a server without a group, with the same
// databases. It can be repeated after a crash at any point, because the volume gets its new owner last.
//
// SQL Server is started twice, and can reach no other replica either time. First Always On is off, and the endpoint is
// dropped. Then Always On is on without an endpoint, because only then are its views known to show the stored group.
func (m *manager) takeOverVolume(ctx context.Context) error {
	if err := m.withPrivateServer(ctx, config.KindInstance, dropEndpoint); err != nil {
		return fmt.Errorf("drop the mirroring endpoint: %w", err)
	}

	if err := m.withPrivateServer(ctx, config.KindAvailabilityGroup, m.dropStoredGroups); err != nil {
		return fmt.Errorf("drop the stored availability group: %w", err)
	}

	return volume.WriteOwnership(m.Options, volume.Ownership{
		Owner:       m.asVolumeOwner(),
		TakenFrom:   m.ownership.Owner,
		TakenInTerm: m.stateFile.Get().Authority.Term,
		ToRecover:   m.ownership.ToRecover,
	})
}

// withPrivateServer starts sqlservr as a server of this kind, calls do with a session of a sysadmin, and stops it. The
// server listens only on loopback, so that the operator cannot find the stored group and repair its endpoint. It runs
// no Agent jobs.
func (m *manager) withPrivateServer(
	ctx context.Context,
	kind string,
	do func(context.Context, mssql.Conn) error,
) error {
	defer m.markForeign()

	process, err := m.startServer(func(plan *sqlservr.Plan) {
		plan.Config, plan.Environ = sqlservr.WithoutAgent(plan.Config, plan.Environ)

		settings := map[string]string{}
		maps.Copy(settings, plan.Config.MSSQLConf)
		settings["network.ipaddress"] = "127.0.0.1"

		plan.Config.MSSQLConf = settings
		plan.Config.Kind = kind
	})
	if err != nil {
		return err
	}

	workCtx, cancel := context.WithTimeout(ctx, takeoverStepTimeout)
	defer cancel()

	done := make(chan error, 1)
	go func() { done <- m.withSysadmin(workCtx, do) }()

	select {
	case <-process.Ended:
		cancel()
		<-done //nolint:errcheck // The end of the server is the cause of that error.
		m.killRemainingProcesses(process)

		return errors.New(sqlservr.ExitText(process))
	case err := <-done:
		return errors.Join(err, m.stopServer(context.WithoutCancel(ctx), process, nil, withoutHandover))
	}
}

// withSysadmin waits until a starting server accepts the login of a sysadmin, and calls do with that session.
func (m *manager) withSysadmin(ctx context.Context, do func(context.Context, mssql.Conn) error) error {
	loginCtx, cancel := context.WithTimeout(ctx, takeoverLoginTimeout)
	defer cancel()

	conn, err := m.EnsureOwnLogin(loginCtx)
	for err != nil {
		if !local.Sleep(loginCtx, local.StartupLoginInterval) {
			return fmt.Errorf("log in: %w", err)
		}

		conn, err = m.EnsureOwnLogin(loginCtx)
	}

	defer func() { _ = conn.Close() }()

	return do(ctx, conn)
}

func dropEndpoint(ctx context.Context, conn mssql.Conn) error {
	return dropEach(ctx, conn, tsql.EndpointNames(), tsql.DropEndpoint)
}

// dropEach sends a statement for each name that a query returns.
func dropEach(ctx context.Context, conn mssql.Conn, query string, drop func(name string) string) error {
	rows, err := mssql.Rows(conn.Query(ctx, query))
	if err != nil {
		return err
	}

	for _, row := range rows {
		if err := conn.Exec(ctx, drop(row.Text("name"))); err != nil {
			return err
		}
	}

	return nil
}

// dropStoredGroups drops the server's availability groups, and opens the databases that were in them.
func (m *manager) dropStoredGroups(ctx context.Context, conn mssql.Conn) error {
	grouped, err := readGroupedDatabases(ctx, conn)
	if err != nil {
		return err
	}

	// An interrupted attempt may have listed databases that are no longer in a group.
	m.ownership.ToRecover = slices.Compact(slices.Sorted(slices.Values(append(grouped, m.ownership.ToRecover...))))
	if err := volume.WriteOwnership(m.Options, m.ownership); err != nil {
		return err
	}

	if err := dropGroupsAndWait(ctx, conn); err != nil {
		return err
	}

	return m.openCopies(ctx, conn, settleTimeout)
}

// openCopies recovers each database of ToRecover when it is RESTORING, which it may become only after a time. Those
// that are not ONLINE in the end stay in ToRecover, and must not keep the others closed.
func (m *manager) openCopies(ctx context.Context, conn mssql.Conn, timeout time.Duration) error {
	server, err := mssql.FirstRow(conn.Query(ctx, tsql.RestoreTarget()))
	if server == nil {
		return fmt.Errorf("read the edition: %w", cmp.Or(err, errors.New("the server has returned no row")))
	}

	// A small edition cannot keep change data capture.
	keepCapture := !ag.EditionOf(server.Text(tsql.TargetEdition), server.Text(tsql.TargetVersion)).Small

	waitCtx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	for wasTried := map[string]bool{}; ; {
		closed, err := readClosedDatabases(ctx, conn, m.ownership.ToRecover)
		if err != nil {
			return err
		}

		var hasSent, mayChange bool

		for name, state := range closed {
			mayChange = mayChange || state == ag.DatabaseRecovering || state == ag.DatabaseRecoveryPending
			if state != ag.DatabaseRestoring || wasTried[name] {
				continue
			}

			wasTried[name], hasSent = true, true

			switch err := conn.Exec(ctx, tsql.RecoverCopy(name, keepCapture)); {
			case mssql.IsRefusal(err): // The copy may never have been complete.
				m.Log.Error("Database cannot be opened", "database", name, "err", err.Error())
			case err != nil:
				return fmt.Errorf("open database %s: %w", name, err)
			}
		}

		if hasSent || (mayChange && local.Sleep(waitCtx, time.Second)) {
			continue
		}

		m.ownership.ToRecover = slices.Sorted(maps.Keys(closed))

		return ctx.Err()
	}
}

// readClosedDatabases returns the state of each of these databases that is neither ONLINE nor in a group.
func readClosedDatabases(ctx context.Context, conn mssql.Conn, names []string) (map[string]ag.DatabaseState, error) {
	rows, err := mssql.Rows(conn.Query(ctx, tsql.ClosedDatabases()))

	closed := map[string]ag.DatabaseState{}
	for _, row := range rows {
		if name := row.Text(tsql.DatabaseName); slices.Contains(names, name) {
			closed[name] = mssql.EnumValue(row, tsql.DatabaseState, ag.DatabaseStates)
		}
	}

	return closed, err
}

// closedCopiesLoop reports the databases that a takeover has left closed, until each is open or dropped.
func (m *manager) closedCopiesLoop(ctx context.Context) {
	for len(m.ownership.ToRecover) > 0 && m.Pause(ctx, closedCopiesInterval) {
		m.LogOnce("databases that the takeover has left closed", m.checkClosedCopies(ctx))
	}
}

func (m *manager) checkClosedCopies(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, closedCopiesInterval)
	defer cancel()

	conn, err := m.DialSysadmin(ctx)
	if err != nil {
		return err
	}

	defer func() { _ = conn.Close() }()

	return m.reportClosedCopies(ctx, conn)
}

// reportClosedCopies stores a problem for each database of ToRecover that is still closed, and forgets the others.
func (m *manager) reportClosedCopies(ctx context.Context, conn mssql.Conn) error {
	closed, err := readClosedDatabases(ctx, conn, m.ownership.ToRecover)
	if err != nil {
		return err
	}

	names := slices.Sorted(maps.Keys(closed))

	var problems []string
	for _, name := range names {
		problems = append(problems, fmt.Sprintf("database %s has not opened since the takeover, and is %s; "+
			"see the error log, and then recover it with RESTORE DATABASE … WITH RECOVERY, restore it from a backup, "+
			"or drop it", name, closed[name]))
	}

	m.closedCopies.Store(&problems)

	if len(names) == len(m.ownership.ToRecover) {
		return nil
	}

	m.ownership.ToRecover = names

	return volume.WriteOwnership(m.Options, m.ownership)
}

// dropGroupsAndWait drops the server's availability groups, and returns when their databases have left them.
func dropGroupsAndWait(ctx context.Context, conn mssql.Conn) error {
	ctx, cancel := context.WithTimeout(ctx, dropGroupTimeout)
	defer cancel()

	if err := dropEach(ctx, conn, tsql.GroupNames(), tsql.DropGroup); err != nil {
		return err
	}

	for {
		grouped, err := readGroupedDatabases(ctx, conn)
		if err != nil || len(grouped) == 0 {
			return err
		}

		if !local.Sleep(ctx, time.Second) {
			return fmt.Errorf("database %s is still in the group: %w", grouped[0], ctx.Err())
		}
	}
}

// readGroupedDatabases returns the names of the databases that are in an availability group.
func readGroupedDatabases(ctx context.Context, conn mssql.Conn) (names []string, err error) {
	rows, err := mssql.Rows(conn.Query(ctx, tsql.UserDatabases()))
	for _, row := range rows {
		if row.Bool(tsql.DatabaseGrouped) {
			names = append(names, row.Text(tsql.DatabaseName))
		}
	}

	return names, err
}
