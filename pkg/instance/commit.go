//go:build linux

package instance

import (
	"context"
	"sync/atomic"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
)

// commitAuthority is what the keeper needs of the Lease. It cannot kill the server.
type commitAuthority interface {
	State() lease.State
	Holds() bool
	Promoting() bool
	ReadLease(ctx context.Context) (*coordinationv1.Lease, error)
	Settled(ctx context.Context) (*ag.Authority, error)
	RecordRule(ctx context.Context, before ag.Authority, rule ag.CommitRule) error
	JudgePending(ctx context.Context, s *local.Session, reading local.State) error
}

// commitKeeper maintains the commit rule on the primary, and takes a secondary out of it before that secondary stops.
type commitKeeper struct {
	*local.Server
	authority commitAuthority
	// asides and alones are used on the primary.
	asides *asides
	alones alones
	// aside is how far this server, as a secondary, has stepped aside for its stop.
	aside atomic.Int32
}

// newCommitKeeper returns a keeper whose loops the caller starts.
func newCommitKeeper(server *local.Server, authority commitAuthority) *commitKeeper {
	return &commitKeeper{Server: server, authority: authority, asides: newAsides()}
}
