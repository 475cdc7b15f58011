//go:build linux

package databases

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// peerTimeout limits one request to another instance manager, which queries its server.
const peerTimeout = 3 * time.Second

// Others asks the other replicas what they have under a database name. It ignores an unreachable replica
// that has never been in the group.
func (m *Maintainer) Others(ctx context.Context, name string) []objectsync.Elsewhere {
	var out []objectsync.Elsewhere
	members := m.View.Snapshot().Local.Configured
	for _, r := range m.Replicas() {
		if r.Name == m.Identity.Pod || r.Mode == ag.ModeConfigurationOnly {
			continue
		}

		d, err := m.askPeer(ctx, r.Name, name)
		x := objectsync.Elsewhere{Replica: r.Name, PeerDatabase: d}
		switch {
		case err == nil && (objectsync.WasDeleted(record{m}.load(), d) || (d.Copy != nil && d.Copy.Begun)):
			x.Name = ""
		case managerapi.Unsupported(err):
			x.Silent = "runs an older instance manager (to update it: " +
				advice.For(m.Config.Namespace, m.Config.Name).RestartReplica(r.Name) + ")"
		case err != nil &&
			(len(members) == 0 ||
				slices.ContainsFunc(members, func(c ag.ConfiguredReplica) bool {
					return strings.EqualFold(c.Server, r.Name)
				})):
			m.Log.Info("Another replica does not tell which databases it has", "replica", r.Name, "err", err.Error())
			x.Silent = "does not respond"
		}

		out = append(out, x)
	}

	return out
}

func (m *Maintainer) askPeer(ctx context.Context, replica, name string) (ag.PeerDatabase, error) {
	ctx, cancel := context.WithTimeout(ctx, peerTimeout)
	defer cancel()

	return m.Peers.Database(ctx, m.Peer(replica), managerapi.DatabaseRequest{Name: name})
}

// Describe reports what this server has under a database name, for the instance manager of another replica.
func (m *Maintainer) Describe(ctx context.Context, name string) (ag.PeerDatabase, error) {
	c, _, err := m.DialStrongest(ctx)
	if err != nil {
		return ag.PeerDatabase{}, err
	}

	defer func() { _ = c.Close() }()

	var d ag.PeerDatabase
	row, err := mssql.FirstRow(c.Query(ctx, tsql.DatabaseFacts(name)))
	if err != nil {
		return d, err
	}

	if row != nil {
		d.Name, d.Family = row.Text(tsql.DatabaseName), row.Text(tsql.DatabaseFamily)
		if !row.Bool(tsql.DatabaseGrouped) &&
			mssql.Word(*row, tsql.DatabaseState, ag.DatabaseStates) == ag.DatabaseOnline {
			// A copy left behind after its database was removed from a group reports ONLINE, but does not open. The
			// query alone does not show that, because it can have its answer before it looks into the database.
			own, err := mssql.FirstRow(c.Query(ctx, tsql.OwnAndEmpty(d.Name)))
			d.Opens = err == nil && c.Exec(ctx, tsql.Open(d.Name)) == nil
			d.Empty = d.Opens && own != nil && own.Bool(tsql.EmptyColumn)
		}
	}

	if row, err = mssql.FirstRow(c.Query(ctx, tsql.LastLogBackup(name))); err == nil && row != nil {
		d.LogBackup = &ag.LogBackup{By: row.Text(tsql.BackupUser), At: row.Time(tsql.BackupFinish)}
	}

	return d, err
}
