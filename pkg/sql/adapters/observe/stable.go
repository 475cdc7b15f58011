package observe

import (
	"reflect"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// Stable is what one replica has said, without the values that change while nothing happens: clocks, positions in the
// log, queues and counters. A field that is added to a snapshot is compared, unless it is dropped here.
type Stable struct {
	Local ag.Local
	// Others is what a primary says about the other replicas, by name. It is nil while several are PRIMARY, because a
	// snapshot has the view of one at most. Such a group does not rest.
	Others  map[string]ag.Remote
	Manager ag.ManagerStatus
}

// StableOf returns the stable part of what a replica's server and instance manager have said in a snapshot.
func StableOf(s ag.Snapshot, replica string) Stable {
	r := s.Find(replica)
	if r == nil {
		return Stable{}
	}

	out := Stable{Local: stableLocal(r.Local), Manager: stableManager(r.Manager)}
	if r.Local.Role != ag.RolePrimary || len(s.Primaries()) > 1 {
		return out
	}

	out.Others = map[string]ag.Remote{}
	for i := range s.Replicas {
		if o := &s.Replicas[i]; o.Remote != nil {
			out.Others[o.Name] = stableRemote(*o.Remote)
		}
	}

	return out
}

// StableFrom returns the stable part of a server's answer to [tsql.Observe] and of its manager's status. It is for the
// manager, which counts a change whenever this differs.
func StableFrom(results []mssql.Result, replica string, m ag.ManagerStatus) (Stable, error) {
	if len(results) != tsql.ObserveSets {
		return Stable{}, errResultSets
	}

	local, view := parseObservation(results, replica)
	s := ag.Snapshot{Replicas: []ag.Replica{{Name: replica, Local: local, Manager: m}}}
	for i, server := range view.servers {
		s.Replicas = append(s.Replicas, ag.Replica{Name: server, Remote: &view.remotes[i]})
	}

	return StableOf(s, replica), nil
}

// Equal reports whether server and instance manager have both said the same.
func (s Stable) Equal(o Stable) bool { return reflect.DeepEqual(s, o) }

// slowCommitThreshold is the wait for secondaries from which a pass doubts that writes succeed.
const slowCommitThreshold = time.Second

// boolAsDuration reduces a duration to a yes or a no.
func boolAsDuration(set bool) time.Duration {
	if set {
		return 1
	}

	return 0
}

func stableLocal(l ag.Local) ag.Local {
	l.At = time.Time{}
	l.LockWait = 0
	l.LeaseRemaining, l.CommitPendingFor, l.CommitWait = boolAsDuration(l.LeaseRemaining > 0),
		boolAsDuration(l.CommitPendingFor > 0),
		boolAsDuration(l.CommitWait >= slowCommitThreshold)

	l.Databases = stableCopies(l.Databases)
	l.UserDatabases = slices.Clone(l.UserDatabases)
	for i := range l.UserDatabases {
		l.UserDatabases[i].AgeMinutes = 0
	}

	return l
}

func stableRemote(r ag.Remote) ag.Remote {
	r.LastConnectError = 0
	r.LastConnectText = ""
	r.SeededBytes = 0
	r.SeedingSize = 0
	r.Databases = stableCopies(r.Databases)

	return r
}

func stableCopies(copies []ag.Database) []ag.Database {
	copies = slices.Clone(copies)
	for i := range copies {
		d := &copies[i]
		d.RedoRateKB = 0
		d.RedoUnknown = false
		d.HardenedLSN = ""
		d.BackedUpLSN = ""
		d.SendQueueKB = 0
		d.RedoQueueKB = 0
		d.LagSeconds = 0
		d.LagUnknown = false
	}

	return copies
}

// volumeStepPercent is the change in the use of a volume, in percent, that counts as a difference.
const volumeStepPercent = 5

func stableManager(m ag.ManagerStatus) ag.ManagerStatus {
	m.LastFailsafeAgo = boolAsDuration(m.Answered() && m.LastFailsafeAgo <= recentFailsafeAge)
	m.StartedAgo = 0
	m.GrantedAgo = 0
	m.Change = 0
	m.MeasuredAgo = 0
	m.Backups = nil

	m.Backlog = nil
	m.Lag = ag.HeardLag{}
	if d := m.Diagnostics; d != nil && d.Failures > 0 {
		m.Diagnostics = &ag.Diagnostics{Failures: d.Failures}
	} else {
		m.Diagnostics = nil
	}

	if m.Objects != nil {
		o := *m.Objects
		o.SyncedAgo = 0
		o.ProblemFor = 0
		m.Objects = &o
	}

	if m.Archive != nil {
		a := *m.Archive
		a.From = time.Time{}
		a.Until = time.Time{}
		a.NextTry = time.Time{}
		a.SpoolFiles = 0
		a.SpoolBytes = 0
		a.Running = nil

		a.Problems = slices.Clone(a.Problems)
		a.NeededSizes = nil
		for i, p := range a.Problems {
			a.Problems[i].LogPercent, a.Problems[i].LogFullAt = p.LogPercent/volumeStepPercent, time.Time{}
		}

		m.Archive = &a
	}

	m.UnsavedLogs = slices.Clone(m.UnsavedLogs)
	for i := range m.UnsavedLogs {
		m.UnsavedLogs[i].Percent /= volumeStepPercent
	}

	m.Volumes = slices.Clone(m.Volumes)
	for i, v := range m.Volumes {
		m.Volumes[i] = ag.VolumeUse{
			Kind:         v.Kind,
			UsedBytes:    int64(v.Percent()) / volumeStepPercent,
			AwaitedBytes: min(v.AwaitedBytes, 1),
		}
	}

	return m
}

// recentFailsafeAge is how long a failsafe answer counts as a sign that the primary cannot reach the API server.
const recentFailsafeAge = 10 * time.Second
