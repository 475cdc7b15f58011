package status

import (
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// setDatabases lists the database copies and counts the databases that are synchronized on every data replica. It prefers
// the primary's report, which covers all copies. Without that report it uses the group's status, which lists only the
// copies that are behind; an unreachable replica then counts as not synchronized.
func (d *Document) setDatabases(in Input) {
	names := map[string]bool{}
	d.Contained = in.Group.Spec.Contained
	for _, db := range in.Group.Spec.Databases {
		names[db.Name] = true
	}

	if p := primaryReport(in.Reports); p != nil && p.MeasuredAgoSeconds != nil {
		for _, c := range p.Copies {
			names[c.Database] = true
			d.Databases = append(d.Databases, databaseOf(in, c))
		}
	} else {
		for _, r := range in.Group.Status.ReplicaStatuses {
			for _, db := range r.Databases {
				names[db.Name] = true
				d.Databases = append(d.Databases, Database{
					Name:    db.Name,
					Replica: r.Name,
					State:   db.State,
					Sync:    db.SynchronizationState,
					Message: db.Message,
				})
			}
		}
	}

	d.UndeclaredDatabases = append(d.UndeclaredDatabases, in.Group.Status.UndeclaredDatabases...)
	d.DatabasesTotal = len(names)
	for name := range names {
		if d.isSynchronizedEverywhere(in, name) {
			d.DatabasesInStep++
		}
	}

	slices.SortStableFunc(d.Databases, func(a, b Database) int {
		if c := strings.Compare(a.Name, b.Name); c != 0 {
			return c
		}

		return strings.Compare(a.Replica, b.Replica)
	})
}

func databaseOf(in Input, c managerapi.Copy) Database {
	db := Database{
		Name:      c.Database,
		Replica:   c.Replica,
		State:     c.State,
		Sync:      string(c.Sync),
		SendQueue: c.SendQueue,
		RedoQueue: c.RedoQueue,
		Lag:       c.LagSeconds,
		InStep:    !c.Suspended && isSynchronized(string(c.Sync), modeOf(in, c.Replica)),
	}
	if c.Suspended {
		db.Message = "suspended: " + c.SuspendReason
	}

	return db
}

func modeOf(in Input, replica string) v1alpha1.AvailabilityMode {
	for i, r := range in.Group.Replicas() {
		if in.Group.ReplicaName(i) == replica {
			return r.AvailabilityMode
		}
	}

	return v1alpha1.SynchronousCommit
}

func isSynchronized(sync string, mode v1alpha1.AvailabilityMode) bool {
	return sync == "SYNCHRONIZED" || (sync == "SYNCHRONIZING" && mode == v1alpha1.AsynchronousCommit)
}

// isSynchronizedEverywhere reports whether the database is synchronized on every data replica.
func (d *Document) isSynchronizedEverywhere(in Input, name string) bool {
	p := primaryReport(in.Reports)
	measured := p != nil && p.MeasuredAgoSeconds != nil

	status := map[string]v1alpha1.ReplicaStatus{}
	for _, r := range in.Group.Status.ReplicaStatuses {
		status[r.Name] = r
	}

	for i, spec := range in.Group.Replicas() {
		if spec.AvailabilityMode == v1alpha1.ConfigurationOnly {
			continue
		}

		replica := in.Group.ReplicaName(i)
		ok := false
		if measured {
			ok = slices.ContainsFunc(d.Databases, func(x Database) bool {
				return x.Name == name && x.Replica == replica && x.InStep
			})
			// The report can be seconds older than the operator's list of the copies that are behind.
			ok = ok &&
				(in.isOperatorDown() ||
					!slices.ContainsFunc(status[replica].Databases, func(x v1alpha1.ReplicaDatabaseStatus) bool {
						return x.Name == name && (x.Suspended || !isSynchronized(x.SynchronizationState, spec.AvailabilityMode))
					}))
		} else {
			ok = !in.isOperatorDown() && isSynchronizedInStatus(status[replica], name)
		}

		if !ok {
			return false
		}
	}

	return true
}

func isSynchronizedInStatus(r v1alpha1.ReplicaStatus, name string) bool {
	if !r.Reachable {
		return false
	}

	for _, db := range r.Databases {
		if db.Name == name {
			return !db.Suspended && isSynchronized(db.SynchronizationState, r.AvailabilityMode)
		}
	}

	return isSynchronized(r.SynchronizationState, r.AvailabilityMode)
}

// setSeeding lists the replicas on which the seeding of a database is in progress or has failed.
func (d *Document) setSeeding(in Input) {
	p := primaryReport(in.Reports)
	if p == nil {
		return
	}

	for i := range d.Replicas {
		row := &d.Replicas[i]

		s := Seeding{Replica: row.Name, From: p.Replica, Databases: []SeedingStatus{}}
		going := false
		for _, c := range p.CopiesOf(row.Name) {
			x := seedingOf(p, c)
			x.applyRebuilds(in.Reports[row.Name].Rebuilds)

			s.Total++
			switch x.State {
			case "done":
				s.Done++
			case "behind":
				// This copy is not being seeded: it catches up, or the operator repairs it.
				continue
			default:
				going = true
			}

			if h := seedingHistoryOf(p, c); h != nil &&
				h.StartedAt != nil &&
				x.State != "done" &&
				(s.Started == nil || h.StartedAt.Before(*s.Started)) {
				s.Started = humanize.Instant(*h.StartedAt)
			}

			if x.LeftSeconds != nil && (s.LeftSeconds == nil || *x.LeftSeconds > *s.LeftSeconds) {
				s.LeftSeconds = x.LeftSeconds
			}

			s.Databases = append(s.Databases, x)
		}

		if !going || row.Fenced {
			continue
		}

		d.Seeding = append(d.Seeding, s)
		switch row.State {
		case "seeding", "not synchronizing", "initializing",
			// these states cover only the databases that the replica already has
			"connected", "synchronizing", "synchronized":
			row.State = "seeding " + formatFraction(s.Done, s.Total)
		}
	}
}

// applyRebuilds adds what the replica says about its copies from the backup store. Its other databases wait for those.
func (x *SeedingStatus) applyRebuilds(all []ag.Rebuild) {
	for _, r := range all {
		switch {
		case x.State == "done":
		case r.Database == x.Database && r.Failure != "":
			x.StoreFailure = r.Failure
		case r.Database == x.Database:
			*x = SeedingStatus{Database: x.Database, State: "copying", FromStore: true}
			if r.TotalBytes > 0 {
				x.Transferred = &r.Bytes
				x.Size = &r.TotalBytes
			}

			if r.SecondsLeft > 0 {
				x.LeftSeconds = new(float64(r.SecondsLeft))
			}
		case r.Failure == "" && x.State != "copying":
			x.State = "waiting"
			x.Failure = ""
		}
	}
}

func seedingHistoryOf(p *managerapi.Report, c managerapi.Copy) *managerapi.Seeding {
	for i, s := range p.Seeding {
		if s.Replica == c.Replica && s.Database == c.Database {
			return &p.Seeding[i]
		}
	}

	return nil
}

func seedingOf(p *managerapi.Report, c managerapi.Copy) SeedingStatus {
	x := SeedingStatus{Database: c.Database}
	h := seedingHistoryOf(p, c)
	if h != nil {
		x.Attempts = h.Attempts
		x.Failure = h.Failure
		x.Transferred = h.TransferredBytes
		x.Size = h.SizeBytes
		x.Rate = h.BytesPerSecond
	}

	switch {
	case c.Sync == ag.SyncSynchronized || c.Sync == ag.SyncSynchronizing:
		x.State = "done"
		x.Failure = ""
		x.Rate = nil
	case h == nil:
		x.State = "behind"
	case h.CompletedAt != nil && h.State == "FAILED":
		x.State = "failed"
	// a failover leaves the second state behind
	case h.CompletedAt != nil, h.State == "CHECK_IF_SEEDING_NEEDED" && h.Failure == "":
		x.State = "behind"
	case h.TransferredBytes != nil:
		x.State = "copying"
		if x.Size != nil && x.Rate != nil && *x.Rate > 0 {
			left := max(0, float64(*x.Size-*x.Transferred)/float64(*x.Rate))
			left = float64(time.Duration(left*float64(time.Second)).Round(time.Second)) / float64(time.Second)
			x.LeftSeconds = &left
		}
	case h.State == "CATCHUP":
		x.State = "catching up"
	case h.Attempts > 1:
		x.State = "retry"
	default:
		x.State = "waiting"
	}

	return x
}

// maxCommands is the maximum number of commands that one problem suggests.
const maxCommands = 3

// addDatabaseCommands returns the commands that add the databases that are outside the group, which a failover
// would leave behind.
func (in Input) addDatabaseCommands() []string {
	var out []string
	for _, x := range in.Group.Status.OutsideDatabases {
		switch explain := in.Self.Name + " explain " + x.Reason; {
		case len(out) == maxCommands, x.Reason == v1alpha1.ReasonJoining, x.Reason == v1alpha1.ReasonCopyInTheWay:
		case x.Reason == v1alpha1.ReasonInitFailed:
			out = append(out, in.Self.Command("database init", in.Group.Name, x.Name, "--again"))
		case x.Reason == v1alpha1.ReasonStranded: // the user must decide whether the database is still needed
			if !slices.Contains(out, explain) {
				out = append(out, explain)
			}
		default:
			out = append(out, in.Self.Command("database add", in.Group.Name, x.Name))
		}
	}

	return out
}
