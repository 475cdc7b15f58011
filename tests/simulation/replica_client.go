//go:build linux

package simulation

import (
	"context"
	"fmt"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// replicaClient connects one process to the replicas' servers and instance managers.
type replicaClient struct {
	cluster      *cluster
	proc         *proc
	idleSessions map[string]*conn // guarded by mu
	refusals     *mssql.RefusalLog
}

// Connect implements agops.Servers. It always opens a new session.
func (l *replicaClient) Connect(ctx context.Context, _ ag.Key, replica string, pod ag.Pod) (mssql.Conn, error) {
	c, err := l.logIn(ctx, replica)
	if err != nil {
		return nil, err
	}

	return l.refusals.Watch(pod.UID, c), nil
}

func (l *replicaClient) logIn(ctx context.Context, replica string) (*conn, error) {
	n := l.cluster.nodeNamed(replica)
	if n == nil {
		return nil, &ag.Error{Kind: ag.ErrUnreachable, Message: "no such host"}
	}

	l.cluster.idle.loginCount.Add(1)

	return n.openSession(ctx, l.proc, operatorLogin, operatorPassword)
}

// Status implements observe.Managers. A failure counts as a timeout if ctx has ended, and otherwise as a refusal.
func (l *replicaClient) Status(ctx context.Context, _ ag.Key, replica string, _ ag.Pod) (ag.ManagerStatus, error) {
	n := l.cluster.nodeNamed(replica)

	m, err := askManager(ctx, l.proc, n, func(h managerapi.Handler) (ag.ManagerStatus, error) {
		return n.pollFaults.applyToStatus(h.Status(ctx)), nil
	})
	if err != nil {
		reach := ag.ReachTimeout
		if ctx.Err() == nil {
			reach = ag.ReachRefused
		}

		return ag.ManagerStatus{Reach: reach, Error: err.Error()}, err
	}

	return m, nil
}

// Seal implements agops.Managers.
func (l *replicaClient) Seal(ctx context.Context, _ ag.Key, replica string, _ ag.Pod, o agops.SealRequest) error {
	a, err := askManager(
		ctx,
		l.proc,
		l.cluster.nodeNamed(replica),
		func(h managerapi.Handler) (managerapi.SealAnswer, error) {
			return h.Seal(ctx, managerapi.SealRequest(o))
		},
	)
	if err == nil && !a.Sealed {
		err = fmt.Errorf("refused: %s", a.Reason)
	}

	return err
}

// Task implements agops.Tasks.
func (l *replicaClient) Task(
	ctx context.Context,
	_ ag.Key,
	replica string,
	_ ag.Pod,
	t ag.Task,
) (ag.TaskAnswer, error) {
	if t.Kind == ag.TaskCertificate || t.Kind == ag.TaskExportCertificate || t.Kind == ag.TaskFinalCopy {
		return askManagerBlocking(ctx, l.proc, l.cluster.nodeNamed(replica),
			func(ctx context.Context, h managerapi.Handler) (ag.TaskAnswer, error) { return h.Task(ctx, t) })
	}

	return askManager(ctx, l.proc, l.cluster.nodeNamed(replica), func(h managerapi.Handler) (ag.TaskAnswer, error) {
		return h.Task(ctx, t)
	})
}

// pooledClient keeps one idle session for each server between passes, as pkg/sql/adapters/wiring does.
type pooledClient struct{ *replicaClient }

// Connect implements observe.Servers. It reuses the replica's idle session, if there is one.
func (l pooledClient) Connect(ctx context.Context, _ ag.Key, replica string, pod ag.Pod) (mssql.Conn, error) {
	w := l.cluster.world
	w.mu.Lock()
	c := l.idleSessions[replica]
	delete(l.idleSessions, replica)
	w.mu.Unlock()

	if c == nil {
		var err error
		if c, err = l.logIn(ctx, replica); err != nil {
			return nil, err
		}
	}

	return l.refusals.Watch(pod.UID, &pooledConn{conn: c, client: l.replicaClient, replica: replica}), nil
}

// pooledConn is a session that returns to the pool when it is closed, unless a query has failed.
type pooledConn struct {
	*conn
	client  *replicaClient
	replica string
	failed  bool
}

// Query implements mssql.Conn. After any error, the session is not returned to the pool.
func (k *pooledConn) Query(ctx context.Context, batch string) ([]mssql.Result, error) {
	if err := k.hangIfMuted(ctx); err != nil {
		k.failed = true
		return nil, err
	}

	r, err := k.conn.Query(ctx, batch)
	k.failed = k.failed || err != nil

	return r, err
}

// Close implements mssql.Conn. It keeps the session for reuse, unless it has failed or the replica already has an idle
// one.
func (k *pooledConn) Close() error {
	if k.failed {
		return k.conn.Close()
	}

	k.client.cluster.world.mu.Lock()

	hasIdle := k.client.idleSessions[k.replica] != nil
	if !hasIdle {
		k.client.idleSessions[k.replica] = k.conn
	}

	k.client.cluster.world.mu.Unlock()

	if hasIdle {
		return k.conn.Close()
	}

	return nil
}

// newReplicaClient gives a process its ways to servers and managers.
func (c *cluster) newReplicaClient(p *proc) *replicaClient {
	return &replicaClient{
		cluster:      c,
		proc:         p,
		idleSessions: map[string]*conn{},
		refusals:     mssql.NewRefusalLog(c.world.now),
	}
}
