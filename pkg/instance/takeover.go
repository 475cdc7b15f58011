//go:build linux

package instance

import (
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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

const (
	// takeoverLoginTimeout is how long a server may take to accept a login, which includes an upgrade of master.
	takeoverLoginTimeout = 10 * time.Minute
	// dropGroupTimeout covers DROP AVAILABILITY GROUP and its effect, which was seen to arrive a minute late.
	dropGroupTimeout = 5 * time.Minute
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
	})
}

// withPrivateServer starts sqlservr as a server of this kind, calls do with a session of a sysadmin, and stops it. The
// server listens only on loopback, so that the operator cannot find the stored group and repair its endpoint.
func (m *manager) withPrivateServer(
	ctx context.Context,
	kind string,
	do func(context.Context, mssql.Conn) error,
) error {
	defer m.markForeign()

	process, err := m.startServer(func(cfg *config.Config) {
		settings := map[string]string{}
		maps.Copy(settings, cfg.MSSQLConf)
		settings["network.ipaddress"] = "127.0.0.1"

		cfg.MSSQLConf = settings
		cfg.Kind = kind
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
		_ = <-done // The end of the server is the cause of that error.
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

	for _, name := range m.ownership.ToRecover {
		switch err := conn.Exec(ctx, tsql.RecoverCopy(name)); {
		case mssql.IsRefusal(err):
			// A copy that was never complete must not keep the others closed. It stays RESTORING, as the status shows.
			m.Log.Error("Database cannot be opened", "database", name, "err", err.Error())
		case err != nil:
			return fmt.Errorf("open database %s: %w", name, err)
		}
	}

	return nil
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
