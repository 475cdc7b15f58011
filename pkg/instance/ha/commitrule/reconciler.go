//go:build linux

package commitrule

import (
	"context"
	"sync/atomic"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
)

// Authority is what the Reconciler needs of the Lease. The Guard of package authority implements and documents the
// methods. None of them can kill the server.
type Authority interface {
	State() lease.State
	HoldsLease() bool
	IsBeingPromoted() bool
	ReadLease(ctx context.Context) (*coordinationv1.Lease, error)
	RecordIfNoOperation(ctx context.Context) (*ag.Authority, error)
	RefreshRecord(ctx context.Context) error
	RecordRule(ctx context.Context, before ag.Authority, rule ag.CommitRule) error
	HandlePendingConfigChange(ctx context.Context, s *local.Session, reading local.State) error
}

// Reconciler maintains the commit rule on the primary, and takes a secondary out of it before that secondary stops.
type Reconciler struct {
	*local.Server
	authority Authority
	// asideRequests and joining are used on the primary.
	asideRequests *asideRequests
	joining       joiningCount
	// asideProgress is how far this server, as a secondary, has stepped aside for its stop.
	asideProgress atomic.Int32
	// reconnecting is true while the databases must stay suspended for Reconnect.
	reconnecting atomic.Bool
}

// NewReconciler returns a Reconciler whose loops the caller starts.
func NewReconciler(server *local.Server, authority Authority) *Reconciler {
	return &Reconciler{Server: server, authority: authority, asideRequests: newAsideRequests()}
}
