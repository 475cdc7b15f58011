package observe

import (
	"context"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/utils/clock"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// Cluster shows what the API server knows. A replica without a pod has a zero Pod
// with the UID of its data volume's claim, if there is one.
type Cluster interface {
	Pods(ctx context.Context, key ag.Key, replicas []string) ([]ag.Pod, []ag.Node, error)
}

// Servers opens a session with the server of one pod.
type Servers interface {
	Connect(ctx context.Context, key ag.Key, replica string, pod ag.Pod) (mssql.Conn, error)
}

// Managers asks a replica's instance manager.
type Managers interface {
	Status(ctx context.Context, key ag.Key, replica string, pod ag.Pod) (ag.ManagerStatus, error)
}

// Observer takes snapshots.
type Observer struct {
	Cluster  Cluster
	Servers  Servers
	Managers Managers
	Clock    clock.PassiveClock
	// Timeout for one replica; 0 is a little less than the renew interval, so that a
	// pass with a silent replica does not outlast a renewal.
	Timeout time.Duration
	// Timeouts with those that have not answered lately; nil gives everybody Timeout.
	Timeouts *Timeouts
	// Slow lets a pass wait for slow views, see [Observer.Complete]. With nil their servers count as silent.
	Slow *SlowViews
	// Overdue is for how long a replica has owed an answer to a question that was asked outside the passes, or 0. That
	// time counts against Timeout, up to half of it. With nil no time counts.
	Overdue func(key ag.Key, replica string) time.Duration
	// StrayFiles is asked about replicas that leave. With nil, the list in the status counts.
	StrayFiles StrayFilesFunc
}

// renewMargin by which the deadline for one replica is shorter than the renew interval.
const renewMargin = 100 * time.Millisecond

// minTimeout is enough for dial, TLS, login and one batch on a healthy network.
const minTimeout = time.Second

// Observe asks everybody. holder is the replica that the Lease names: when several
// replicas say PRIMARY, its view of the others counts.
func (o Observer) Observe(ctx context.Context, key ag.Key, p ag.Policy, holder string) (ag.Snapshot, error) {
	s, _, err := o.takeSnapshot(ctx, key, p, holder)
	return s, err
}

func hasServerResponded(l ag.Local) bool { return l.Reach != ag.ReachTimeout || l.RoleOnly() }

func (o Observer) takeSnapshot(
	ctx context.Context,
	key ag.Key,
	p ag.Policy,
	holder string,
) (ag.Snapshot, []remoteView, error) {
	names := make([]string, len(p.Replicas))
	for i, r := range p.Replicas {
		names[i] = r.Name
	}

	pods, nodes, err := o.Cluster.Pods(ctx, key, names)
	if err != nil {
		return ag.Snapshot{}, nil, err
	}

	snapshot := ag.Snapshot{Nodes: nodes, Replicas: make([]ag.Replica, len(p.Replicas))}

	views := make([]remoteView, len(p.Replicas))
	var wait sync.WaitGroup
	for i, r := range p.Replicas {
		snapshot.Replicas[i] = ag.Replica{
			Name:     r.Name,
			Ordinal:  r.Ordinal,
			Mode:     r.Mode,
			Auto:     r.Auto,
			Fenced:   r.Fenced,
			Readable: r.Readable,
			Pod:      pods[i],
			Local:    ag.Local{Reach: ag.ReachNoPod},
			Manager:  ag.ManagerStatus{Reach: ag.ReachNoPod},
		}
		if pods[i].IP == "" {
			continue
		}

		replica := &snapshot.Replicas[i]
		asked := snapshot.Replicas[i]
		who, full := key.Namespace+"/"+r.Name+"/"+pods[i].UID, o.replicaTimeout(p)
		left := o.remainingTimeout(key, r.Name, full)
		var alive atomic.Bool
		wait.Go(func() {
			o.askWithAdaptiveTimeout(ctx, "server "+who, left, full,
				func(ctx context.Context, limit time.Duration) bool {
					replica.Local, views[i] = o.readServerOrRole(ctx, key, p.Group, asked, limit, alive.Load)
					return hasServerResponded(replica.Local)
				}, func(ctx context.Context) bool {
					local, _ := o.readServerOrRole(ctx, key, p.Group, asked, full, alive.Load)
					return hasServerResponded(local)
				})
		})
		wait.Go(func() {
			o.askWithAdaptiveTimeout(ctx, "manager "+who, left, full, func(ctx context.Context, _ time.Duration) bool {
				replica.Manager = o.readManager(ctx, key, asked)
				alive.Store(replica.Manager.Reach == ag.ReachOK)

				return replica.Manager.Reach != ag.ReachTimeout
			}, func(ctx context.Context) bool { return o.readManager(ctx, key, asked).Reach != ag.ReachTimeout })
		})
	}

	wait.Wait()
	o.renewStrayFiles(ctx, key, p, snapshot.Replicas)
	applyPrimaryView(&snapshot, views, holder)
	snapshot.ObservedAt = o.Clock.Now().UTC()

	return snapshot, views, ctx.Err()
}

// Again reads the primary's server once more, into a copy of the snapshot: what it says of itself and of the others.
func (o Observer) Again(ctx context.Context, key ag.Key, p ag.Policy, s ag.Snapshot, primary string) ag.Snapshot {
	ctx, cancel := context.WithTimeout(ctx, o.replicaTimeout(p))
	defer cancel()

	s.Replicas = slices.Clone(s.Replicas)
	if r := s.Find(primary); r != nil && r.Local.Slow != nil { // the pass is reading the rest
		l := o.readRoleOnly(ctx, key, p.Group, *r)
		if now := l.Slow; now != nil && now.Role == r.Local.Role && now.Sequence == r.Local.Sequence {
			r.Local.CommitWait = now.CommitWait
			return s
		}

		r.Local = l
		applyPrimaryView(&s, make([]remoteView, len(s.Replicas)), primary)

		return s
	}

	views := make([]remoteView, len(s.Replicas))
	for i := range s.Replicas {
		r := &s.Replicas[i]
		if r.Name == primary {
			r.Local, views[i] = o.readServer(ctx, key, fullQuery(p.Group), *r)
		}
	}

	applyPrimaryView(&s, views, primary)

	return s
}

// Replica reads the server and the instance manager of one replica of a snapshot again, within the time of the context.
func (o Observer) Replica(ctx context.Context, key ag.Key, group string, s ag.Snapshot, name string) Stable {
	s.Replicas = slices.Clone(s.Replicas)
	views := make([]remoteView, len(s.Replicas))
	for i := range s.Replicas {
		r := &s.Replicas[i]
		if r.Name == name {
			r.Local, views[i] = o.readServer(ctx, key, fullQuery(group), *r)
			r.Manager = o.readManager(ctx, key, *r)
		}
	}

	applyPrimaryView(&s, views, name)

	return StableOf(s, name)
}

func (o Observer) replicaTimeout(p ag.Policy) time.Duration {
	if o.Timeout > 0 {
		return o.Timeout
	}

	return Timeout(p)
}

// Timeout is how long a pass waits for a replica of this group.
func Timeout(p ag.Policy) time.Duration { return max(p.Timing.Renew-renewMargin, minTimeout) }

// remainingTimeout is the part of the full time that a replica still has.
func (o Observer) remainingTimeout(key ag.Key, replica string, full time.Duration) time.Duration {
	if o.Overdue == nil {
		return full
	}

	return full - min(o.Overdue(key, replica), full/2)
}

// askWithAdaptiveTimeout asks within the time that this one gets; later is how it is asked once more
// when it did not answer.
func (o Observer) askWithAdaptiveTimeout(
	ctx context.Context,
	who string,
	left, full time.Duration,
	now func(context.Context, time.Duration) bool,
	later func(context.Context) bool,
) {
	limit := o.Timeouts.timeoutFor(who, left)
	limited, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	o.Timeouts.recordOutcome(ctx, who, now(limited, limit), full, later)
}

func (o Observer) readManager(ctx context.Context, key ag.Key, r ag.Replica) ag.ManagerStatus {
	if o.Managers == nil {
		return ag.ManagerStatus{}
	}

	m, err := o.Managers.Status(ctx, key, r.Name, r.Pod)
	if err != nil && (m.Reach == ag.ReachOK || m.Reach == ag.ReachUnknown) {
		m = ag.ManagerStatus{Reach: ag.ReachError, Error: err.Error()}
	}

	return m
}

// observationQuery is a batch with the number of its result sets.
type observationQuery struct {
	batch      string
	resultSets int
}

func fullQuery(group string) observationQuery {
	return observationQuery{batch: tsql.Observe(group), resultSets: tsql.ObserveSets}
}

// readServer asks one server. A connection that had died since the last pass is
// replaced once: a read may be repeated.
func (o Observer) readServer(ctx context.Context, key ag.Key, q observationQuery, r ag.Replica) (ag.Local, remoteView) {
	var err error
	for range 2 {
		var results []mssql.Result
		results, err = o.runQuery(ctx, key, q, r)
		if err == nil {
			return parseObservation(results, r.Name)
		}

		if mssql.AsError(err).Kind != ag.ErrTimeout || ctx.Err() != nil {
			break
		}
	}

	if ctx.Err() != nil && mssql.AsError(err).Kind == ag.ErrUnknown {
		err = &ag.Error{Kind: ag.ErrTimeout, Message: err.Error()}
	}

	return ag.Local{Reach: mssql.Reach(err), Err: mssql.AsError(err)}, remoteView{}
}

func (o Observer) runQuery(ctx context.Context, key ag.Key, q observationQuery, r ag.Replica) ([]mssql.Result, error) {
	conn, err := o.Servers.Connect(ctx, key, r.Name, r.Pod)
	if err != nil {
		return nil, err
	}

	defer func() { _ = conn.Close() }()

	results, err := conn.Query(ctx, q.batch)
	if err == nil && len(results) != q.resultSets {
		err = errResultSets
	}

	return results, err
}

var errResultSets = &ag.Error{
	Kind:    ag.ErrUnknown,
	Message: "the server answered the observation with the wrong number of result sets",
}

// applyPrimaryView gives each replica what the primary says about it: the primary that the
// Lease names, else the only one. Two that the Lease does not name are no view.
func applyPrimaryView(s *ag.Snapshot, views []remoteView, holder string) {
	primary := -1
	primaries := 0
	for i, r := range s.Replicas {
		s.Replicas[i].Remote = nil

		if r.Local.Reach != ag.ReachOK || r.Local.Role != ag.RolePrimary {
			continue
		}

		primaries++

		if primary < 0 || r.Name == holder {
			primary = i
		}
	}

	if primary < 0 || (primaries > 1 && s.Replicas[primary].Name != holder) {
		return
	}

	for i := range s.Replicas {
		if i == primary {
			continue
		}

		if remote, ok := views[primary].findRemote(s.Replicas[i].Name); ok {
			s.Replicas[i].Remote = &remote
		}
	}
}

// isSameServer compares server names as the agent does: case does not matter (FG 7.4).
func isSameServer(a, b string) bool { return strings.EqualFold(a, b) }
