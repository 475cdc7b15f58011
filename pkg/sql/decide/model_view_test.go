package decide

import (
	"fmt"
	"sort"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// snapshot is what the controller sees, in an order that a scenario may change.
func (w *world) snapshot() ag.Snapshot {
	snap := ag.Snapshot{ObservedAt: epochStart.Add(w.now)}
	var primary *server
	for _, s := range w.servers {
		if w.alive(s) &&
			!s.frozen &&
			s.role == ag.RolePrimary &&
			w.linked("controller", s.name) &&
			(primary == nil || s.name == w.lease.Holder.Replica) {
			primary = s // of several the one that the Lease names, as it is observed
		}
	}

	for _, s := range w.servers {
		snap.Replicas = append(snap.Replicas, w.replica(s, primary))
		snap.Nodes = append(snap.Nodes, ag.Node{Name: s.node, Ready: true, BootID: fmt.Sprintf("boot-%d", s.boot)})
	}

	return snap
}

func (w *world) replica(s, primary *server) ag.Replica {
	r := ag.Replica{Name: s.name, Ordinal: s.ordinal, Mode: s.mode, AutoFailover: s.auto, Fenced: s.fenced}

	reach := w.alive(s) && w.linked("controller", s.name)
	r.Pod = ag.Pod{
		Exists:       !s.gone,
		UID:          s.podUID,
		Node:         s.node,
		NodeReady:    true,
		Ready:        s.up && w.linked(s.name, "api"),
		BootID:       fmt.Sprintf("boot-%d", s.boot),
		Terminating:  s.terminating,
		EndedBy:      s.endedBy,
		RoleLabel:    s.label,
		PVCUID:       s.pvc,
		NodeDraining: s.draining,
	}
	if s.gone {
		r.Pod = ag.Pod{}
	}

	r.Pod.Container = ag.Container{
		ID:               s.containerID,
		Running:          s.up,
		StartedAt:        epochStart.Add(s.started),
		TerminatedID:     s.terminated,
		TerminatedReason: s.reason,
		Restarts:         int32(s.containers - 1),
	}
	if !w.linked(s.name, "api") {
		// The kubelet is on the same node: what it last said is all there is.
		r.Pod.Container.Running = true
		r.Pod.Container.TerminatedID = ""
	}

	switch {
	case reach:
		r.Manager = s.mgr.ManagerStatus(w.now)
		r.Manager.StartedAt = epochStart.Add(s.started)
		r.Manager.HasVolumeLock = true
		r.Manager.DamagedDatabases = s.badPages
		w.probe(s, &r.Manager)
	case s.gone:
		r.Manager.Reach = ag.ReachNoPod
	default:
		r.Manager.Reach = ag.ReachTimeout
	}

	switch {
	case reach && !s.frozen:
		r.Local = w.local(s)
	case s.gone:
		r.Local.Reach = ag.ReachNoPod
	case !s.up && w.linked("controller", s.name):
		r.Local.Reach = ag.ReachRefused
	default:
		r.Local.Reach = ag.ReachTimeout
	}

	if primary != nil && primary != s {
		there := w.follows(primary, s)
		rem := &ag.Remote{Connected: there, Role: s.role, Seeding: s.seeding != ""}
		if s.seeding == "goes" {
			rem.SeededBytes = int64(w.now)
		}

		if s.mode != ag.ModeConfigurationOnly {
			state := ag.SyncNotSynchronizing
			switch {
			case s.broken:
			case there && primary.cfg.has(s.name) && primary.mode != ag.ModeAsynchronous:
				state = ag.SyncSynchronized
			case there:
				state = ag.SyncSynchronizing
			}

			rem.Databases = []ag.Database{{Name: "orders", Sync: state, FailoverReady: primary.cfg.has(s.name)}}
			rem.Databases[0].Joined = there

			if primary.audit != "" {
				if primary.audit != ag.DatabaseOnline {
					state = ag.SyncNotSynchronizing
				}

				rem.Databases = append(rem.Databases, ag.Database{
					Name:          "audit",
					Sync:          state,
					FailoverReady: primary.cfg.has(s.name),
				})
			}

			if s.suspend && w.held {
				rem.Connected, rem.Databases[0].Suspended, rem.Databases[0].SuspendReason = w.connected(primary, s),
					true, ag.SuspendedByPartner
			}
		}

		if w.hidden {
			rem.Databases = nil
		}

		r.SeenByPrimary = rem
	}

	return r
}

// probe is what a manager reports of the network while its server follows no primary.
func (w *world) probe(s *server, m *ag.ManagerStatus) {
	a := s.mgr.Record
	if a == nil || a.Holder.Replica == s.name {
		return
	}

	resolving := s.role == ag.RoleResolving
	adrift := resolving || (s.role == ag.RoleSecondary && s.primary == "")
	if !adrift || (w.oldManagers && (!resolving || len(a.StaleReplicas) == 0)) {
		return
	}

	if !w.linked(s.name, a.Holder.Replica) && !w.proxied {
		m.CutOffFrom = a.Holder.Replica
	}

	for _, o := range w.servers {
		if o != s && o.name != a.Holder.Replica && w.alive(o) && w.linked(s.name, o.name) && !w.oldManagers {
			m.ReachablePeers = append(m.ReachablePeers, o.name)
		}
	}
}

func (w *world) local(s *server) ag.Local {
	l := ag.Local{
		Reach:              ag.ReachOK,
		ServerName:         strings.ToUpper(s.name),
		Version:            s.version,
		Role:               s.role,
		GroupID:            groupID,
		Sequence:           s.cfg.seq,
		RequiredToCommit:   s.cfg.k,
		ConfiguredReplicas: w.configured(),
		LeaseEnabled:       !w.noLease,
		Endpoint:           s.endpoint,
	}
	if s.role == ag.RoleResolving && s.becoming == 0 && w.showsOffline {
		l.OperationalState = ag.OperationalOffline
	}

	if s.becoming > 0 && w.showsPending {
		l.OperationalState = "PENDING_FAILOVER"
	}

	if w.named && len(s.cfg.synced) > 0 && s.cfg.synced[0] == s.name {
		l.PrimaryName = s.name
	}

	if s.role == ag.RolePrimary {
		if s.pending > 0 {
			l.CommitPendingFor = w.now - s.pending
		}

		l.LeaseRemaining = max(s.leaseEnd-w.now, 0)
	}

	if s.mode != ag.ModeConfigurationOnly {
		lsn := 0
		if len(s.log) > 0 {
			lsn = s.log[len(s.log)-1]
		}

		if s.tail && s.role == ag.RoleResolving {
			lsn++
		}

		db := ag.Database{
			Name:          "orders",
			State:         ag.DatabaseOnline,
			HardenedLSN:   fmt.Sprintf("%d", lsn+1000),
			RecoveryFork:  "fork",
			Joined:        true,
			FailoverReady: s.cfg.has(s.name),
		}
		if s.role == ag.RolePrimary || s.damaged {
			db.State = s.dbState
		}

		if s.suspend && !w.held {
			db.Suspended = true
			db.SuspendReason = ag.SuspendedByPartner
		}

		if w.showsRedo {
			db.RedoQueueKB = max(s.becoming-w.now, 0).Milliseconds()
		}

		l.Databases = []ag.Database{db}
		l.UserDatabases = []ag.UserDatabase{{Name: db.Name, State: db.State, InGroup: !s.leftBehind}}

		for _, name := range s.outside {
			l.UserDatabases = append(l.UserDatabases, ag.UserDatabase{Name: name, State: ag.DatabaseOnline})
		}

		if s.audit != "" {
			l.UserDatabases = append(l.UserDatabases, ag.UserDatabase{Name: "audit", State: s.audit, InGroup: true})
			l.Databases = append(l.Databases, ag.Database{
				Name:          "audit",
				State:         s.audit,
				Joined:        true,
				FailoverReady: db.FailoverReady,
			})
		}
	}

	if w.hidden {
		l.Databases = nil
	}

	return l
}

func clock(d time.Duration) string {
	n := int(d / time.Second)
	return fmt.Sprintf("%02d:%02d", n/60, n%60)
}

func sortedCuts(w *world) []string {
	var out []string
	for k, on := range w.cuts {
		if on {
			out = append(out, k)
		}
	}

	sort.Strings(out)

	return out
}
