package observe

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

const (
	// initialSlowWait for the views of a slow server. After each reading it gets four times what that took.
	initialSlowWait = 10 * time.Second
	// maxSlowWait leaves a pass of the controller time to act.
	maxSlowWait = 100 * time.Second
	// hungPause is how long no pass waits for a server that has exceeded it.
	hungPause = 5 * time.Minute
	// maxSlowReadAttempts limits how often a change in the group restarts the wait of one pass.
	maxSlowReadAttempts = 3
)

// SlowViews remembers the servers that say their role at once, but need longer than a pass for the views
// of their databases.
// The zero value is ready for use, and serves many groups.
type SlowViews struct {
	mu      sync.Mutex
	servers map[string]slowServer // by pod UID
}

type slowServer struct {
	// wait is 0 for a server that is not waited for.
	wait      time.Duration
	hung      bool
	updatedAt time.Time
}

func (v *SlowViews) lookUp(pod string, now time.Time) slowServer {
	if v == nil {
		return slowServer{hung: true}
	}

	v.mu.Lock()
	defer v.mu.Unlock()

	for uid, s := range v.servers {
		if now.Sub(s.updatedAt) > hungPause {
			delete(v.servers, uid)
		}
	}

	return v.servers[pod]
}

func (v *SlowViews) remember(pod string, s slowServer) {
	v.mu.Lock()
	defer v.mu.Unlock()

	if v.servers == nil {
		v.servers = map[string]slowServer{}
	}

	v.servers[pod] = s
}

// readServerOrRole asks one server within limit, which is the time of ctx. If half of that passes and the pod is alive,
// it also asks for the role alone. That tells a slow server from a silent one without waiting longer for either.
func (o Observer) readServerOrRole(
	ctx context.Context,
	key ag.Key,
	group string,
	r ag.Replica,
	limit time.Duration,
	alive func() bool,
) (ag.Local, remoteView) {
	known := o.Slow.lookUp(r.Pod.UID, o.Clock.Now())
	if known.wait > 0 {
		return o.readRoleOnly(ctx, key, group, r), remoteView{}
	}

	role := make(chan ag.Local, 1)

	second := time.AfterFunc(limit/2, func() {
		defer close(role)

		if !known.hung && alive() {
			role <- o.readRoleOnly(ctx, key, group, r)
		}
	})
	local, view := o.readServer(ctx, key, fullQuery(group), r)
	if second.Stop() || local.Reach != ag.ReachTimeout {
		return local, view
	}

	if l := <-role; l.RoleOnly() {
		o.Slow.remember(r.Pod.UID, slowServer{wait: initialSlowWait, updatedAt: o.Clock.Now()})
		return l, view
	}

	return local, view
}

// readRoleOnly reads the role. The replica still counts as silent, so that no rule takes its unread databases
// for healthy ones.
func (o Observer) readRoleOnly(ctx context.Context, key ag.Key, group string, r ag.Replica) ag.Local {
	l, _ := o.readServer(ctx, key, observationQuery{
		batch:      tsql.ObserveRole(group),
		resultSets: tsql.ObserveRoleSets,
	}, r)
	if l.Reach != ag.ReachOK {
		return l
	}

	return ag.Local{
		Reach: ag.ReachTimeout,
		Slow:  &ag.RoleReading{At: l.At, Role: l.Role, Sequence: l.Sequence, CommitWait: l.CommitWait},
		Err: &ag.Error{
			Kind:    ag.ErrTimeout,
			Message: "SQL Server responds, but has not reported the state of its databases in time",
		},
	}
}

// slowReading is a whole reading of a slow server.
type slowReading struct {
	local ag.Local
	view  remoteView
	took  time.Duration
}

// Complete waits for the slow servers of a snapshot, and returns a newer one. It keeps observing the
// group meanwhile, and stops when wanted says no. A slow reading counts only if the group was the same
// before and after it, and only in this pass.
func (o Observer) Complete(
	ctx context.Context,
	key ag.Key,
	p ag.Policy,
	holder string,
	s ag.Snapshot,
	wanted func(ag.Snapshot) bool,
) (ag.Snapshot, error) {
	waiting, cancel := context.WithTimeout(ctx, maxSlowWait)
	defer cancel()

	o.Overdue = nil
	for range maxSlowReadAttempts {
		if !s.Partial() {
			break
		}

		before := s
		readings, done, stop := o.startSlowReadings(waiting, key, p.Group, before)
		defer stop()

		for same := true; same; {
			finished := waitUntilClosed(done, o.replicaTimeout(p))

			next, views, err := o.takeSnapshot(ctx, key, p, holder)
			s = next
			if err != nil || !wanted(s) {
				return s, err
			}

			same = slices.EqualFunc(before.Replicas, s.Replicas, isReplicaUnchanged) &&
				slices.Equal(before.Nodes, s.Nodes)
			if same && finished {
				for i, x := range readings {
					o.applySlowReading(&s.Replicas[i], &views[i], x, o.replicaTimeout(p))
					// a fence precedes the reading (R10)
					s.Replicas[i].Manager.GrantedAgo = before.Replicas[i].Manager.GrantedAgo
				}

				applyPrimaryView(&s, views, holder)

				return s, nil
			}
		}

		stop()
	}

	return s, nil
}

// startSlowReadings begins to read all slow servers. The readings, by replica, may be used when done is closed.
func (o Observer) startSlowReadings(
	ctx context.Context,
	key ag.Key,
	group string,
	s ag.Snapshot,
) (_ []slowReading, done chan struct{}, stop func()) {
	ctx, cancel := context.WithCancel(ctx)

	readings, done, began := make([]slowReading, len(s.Replicas)), make(chan struct{}), o.Clock.Now()
	var all sync.WaitGroup
	for i, r := range s.Replicas {
		if !r.Local.RoleOnly() {
			continue
		}

		wait := max(o.Slow.lookUp(r.Pod.UID, began).wait, initialSlowWait)
		o.Slow.remember(r.Pod.UID, slowServer{wait: wait, updatedAt: began})
		all.Go(func() {
			ctx, cancel := context.WithTimeout(ctx, wait)
			defer cancel()
			local, view := o.readServer(ctx, key, fullQuery(group), r)
			readings[i] = slowReading{local: local, view: view, took: o.Clock.Since(began)}
		})
	}

	go func() { all.Wait(); close(done) }()

	return readings, done, cancel
}

func waitUntilClosed(done <-chan struct{}, limit time.Duration) bool {
	t := time.NewTimer(limit)
	defer t.Stop()

	select {
	case <-done:
		return true
	case <-t.C:
		return false
	}
}

// applySlowReading puts a slow reading into the replica, whose role was read after it, and sets the server's next wait.
func (o Observer) applySlowReading(r *ag.Replica, view *remoteView, x slowReading, timeout time.Duration) {
	if !r.Local.RoleOnly() || x.local.Reach == ag.ReachUnknown {
		return
	}

	next := slowServer{updatedAt: o.Clock.Now(), hung: x.local.Reach != ag.ReachOK && x.took > maxSlowWait-timeout}
	if !next.hung && x.took > timeout/2 {
		next.wait = min(4*x.took, maxSlowWait)
	}

	o.Slow.remember(r.Pod.UID, next)

	if now := r.Local.Slow; x.local.Reach == ag.ReachOK &&
		x.local.Role == now.Role &&
		x.local.Sequence == now.Sequence {
		r.Local, *view = x.local, x.view
		r.Local.Slow = now
		r.Local.At = now.At
		r.Local.CommitWait = now.CommitWait
	}
}

// isReplicaUnchanged compares what can prove that a primary has stopped writing, or that a replica has
// changed its place.
// Positions in the log that were read before such a change may be too low.
func isReplicaUnchanged(a, b ag.Replica) bool {
	place := func(l ag.Local) ag.RoleReading {
		if l.Slow != nil {
			return ag.RoleReading{Role: l.Slow.Role, Sequence: l.Slow.Sequence}
		}

		return ag.RoleReading{Role: l.Role, Sequence: l.Sequence}
	}

	return place(a.Local) == place(b.Local) &&
		a.Manager.Nonce == b.Manager.Nonce &&
		a.Manager.HasVolumeLock == b.Manager.HasVolumeLock &&
		a.Pod.UID == b.Pod.UID &&
		a.Pod.Container.TerminatedID == b.Pod.Container.TerminatedID
}
