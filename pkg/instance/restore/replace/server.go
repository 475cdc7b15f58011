//go:build linux

package replace

import (
	"context"
	"encoding/hex"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

const (
	// readTimeout bounds a query. changeTimeout bounds a batch that waits for the rollback of other sessions.
	readTimeout   = 30 * time.Second
	changeTimeout = 6 * time.Hour
	// batchLife is how long after the reading of the server's clock a swap or a join may begin (R5).
	batchLife = 5 * time.Second
)

// Messages of SQL Server about a copy that has left its group.
const (
	msgRestoring = 927
	msgNotInRole = 983
)

const modelSimple = 3

func (r *Replacer) execBatch(ctx context.Context, batch string) error {
	return r.WithSysadminFor(ctx, changeTimeout, func(ctx context.Context, c mssql.Conn) error {
		return mssql.ExecGuarded(ctx, c, batch)
	})
}

// batchDeadline returns the time, by the server's clock, after which a batch that is decided on now must not begin.
func (r *Replacer) batchDeadline(ctx context.Context) (time.Time, error) {
	rows, err := r.SysadminRows(ctx, readTimeout, tsql.ServerTime())
	if err != nil || len(rows) == 0 {
		return time.Time{}, errors.Join(errors.New("the server did not tell its time"), err)
	}

	return rows[0].Time(tsql.ServerTimeColumn).Add(batchLife), nil
}

// readDatabases returns one database for each name, in the same order. A name that no database has gets the zero value.
func (r *Replacer) readDatabases(ctx context.Context, names ...string) ([]database, error) {
	rows, err := r.SysadminRows(ctx, readTimeout, tsql.DatabaseIdentities(names...))
	found := make([]database, len(names))
	for _, row := range rows {
		if i := slices.Index(names, row.Text(tsql.IdentityAsked)); i >= 0 {
			found[i] = database{
				name:       row.Text(tsql.DatabaseName),
				guid:       row.Text(tsql.IdentityGUID),
				sharedGUID: strings.ToUpper(row.Text(tsql.IdentityShared)),
				family:     row.Text(tsql.DatabaseFamily),
				owner:      hex.EncodeToString(row.Bytes(tsql.DatabaseOwner)),
				inGroup:    row.Bool(tsql.DatabaseGrouped),
				readOnly:   row.Bool(tsql.IdentityReadOnly),
				multiUser:  row.Bool(tsql.IdentityMultiUser),
				logChain:   row.Bool(tsql.DatabaseLogChain) && row.Int(tsql.DatabaseModel) != modelSimple,
				broker:     row.Bool(tsql.BrokerOn),
				trusted:    row.Bool(tsql.DatabaseTrustworthy) || row.Bool(tsql.DatabaseChaining),
			}
		}
	}

	return found, err
}

// isLeftover reports whether a database outside the group refuses to open as a former secondary's copy
// does. It can say ONLINE.
func (r *Replacer) isLeftover(ctx context.Context, name string) (bool, error) {
	_, err := r.SysadminRows(ctx, readTimeout, tsql.Open(name))
	if e := mssql.AsError(err); e != nil && e.Kind == ag.ErrMsg {
		return e.Has(msgNotInRole) || e.Has(msgRestoring), nil
	}

	return false, err
}

// currentRole returns this server's role and, for a primary, its epoch. Where a Lease is used, a primary that does not
// hold it is undecided. currentRole reads only memory.
func (r *Replacer) currentRole() (serverRole, int64) {
	if r.Config.Group == "" {
		return rolePrimary, 0
	}

	view := r.View.Snapshot()
	switch {
	case !view.LocalKnown:
	case view.Local.Role == ag.RoleSecondary:
		return roleSecondary, 0
	case view.Local.Role == ag.RolePrimary && (!r.HasLease() || r.deps.HoldsLease()):
		return rolePrimary, r.deps.LeaseState().GrantedEpoch
	}

	return roleUndecided, 0
}

// checkSwapIsSafe returns an error that says why no database may be taken out of the group now, or nil.
func (r *Replacer) checkSwapIsSafe() error {
	switch record := r.deps.LeaseState().Record; {
	case record == nil:
	case record.Operation != nil:
		return errors.New("the primary is changing")
	case record.Notes != nil && len(record.Notes.LostCommitHolders) > 0:
		return errors.New(strings.Join(record.Notes.LostCommitHolders, ", ") +
			" may have commits that a forced failover lost, " +
			"and the swap drops the copy there; first resume or rebuild that replica")
	}

	return nil
}
