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

// setDatabases lists the copies of the databases, and counts the databases that are synchronized on every replica with
// data. The primary's report is the best source, because it covers all copies. The fallback is the group's status,
// which lists only the copies that are behind.
func (d *Document) setDatabases(in Input) {
	if !d.isStatusUntrusted(in.CommonInput) && isMeasurementOverruled(in) {
		in.Reports = nil
	}

	names := map[string]bool{}
	d.Contained = in.Group.Spec.Contained
	for _, db := range in.Group.Spec.Databases {
		names[db.Name] = true
	}

	if primary := primaryReport(in.Reports); primary != nil && primary.MeasuredAgoSeconds != nil {
		for _, c := range primary.Copies {
			names[c.Database] = true
			d.Databases = append(d.Databases, databaseEntryOf(in, c))
		}
	} else {
		for _, name := range slices.Concat(in.Group.Status.UndeclaredDatabases, joinedByObjects(in)) {
			names[name] = true
		}

		for _, replica := range in.Group.Status.ReplicaStatuses {
			for _, db := range replica.Databases {
				names[db.Name] = true
				d.Databases = append(d.Databases, Database{
					Name:    db.Name,
					Replica: replica.Name,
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

// joinedByObjects returns the databases of the group that a SQLServerDatabase declares.
func joinedByObjects(in Input) (names []string) {
	for i := range in.Databases {
		object := &in.Databases[i]

		exists := object.Spec.ServerRef.Name == in.Group.Name && object.Status.Found
		isInspectionCopy := object.Status.Restore != nil && object.Status.Restore.Beside
		isOutside := slices.ContainsFunc(in.Group.Status.OutsideDatabases, func(db v1alpha1.OutsideDatabase) bool {
			return strings.EqualFold(db.Name, object.DatabaseName())
		})

		if exists && !isInspectionCopy && !isOutside {
			names = append(names, object.DatabaseName())
		}
	}

	return names
}

// databaseEntryOf converts a database copy in the primary's report to an entry of the document.
func databaseEntryOf(in Input, dbCopy managerapi.Copy) Database {
	db := Database{
		Name:      dbCopy.Database,
		Replica:   dbCopy.Replica,
		State:     dbCopy.State,
		Sync:      string(dbCopy.Sync),
		SendQueue: dbCopy.SendQueue,
		RedoQueue: dbCopy.RedoQueue,
		Lag:       dbCopy.LagSeconds,
		InStep:    !dbCopy.Suspended && isSynchronized(string(dbCopy.Sync), availabilityModeOf(in, dbCopy.Replica)),
	}
	if dbCopy.Suspended {
		db.Message = "suspended: " + dbCopy.SuspendReason
	}

	if state, isDamaged := damagedCopies(in, dbCopy.Replica)[dbCopy.Database]; isDamaged {
		db.State = state
		db.InStep = false
	}

	return db
}

// availabilityModeOf returns the availability mode of a replica. A replica that is not in the spec counts
// as synchronous.
func availabilityModeOf(in Input, replica string) v1alpha1.AvailabilityMode {
	for i, r := range in.Group.Replicas() {
		if in.Group.ReplicaName(i) == replica {
			return r.AvailabilityMode
		}
	}

	return v1alpha1.SynchronousCommit
}

// isSynchronized reports whether a copy is as current as its mode allows. An asynchronous copy never gets past the
// state SYNCHRONIZING.
func isSynchronized(syncState string, mode v1alpha1.AvailabilityMode) bool {
	return syncState == "SYNCHRONIZED" || (syncState == "SYNCHRONIZING" && mode == v1alpha1.AsynchronousCommit)
}

// isSynchronizedEverywhere reports whether the database is synchronized on every replica with data. If the primary has
// reported its copies, that report and the group's status must both agree. Otherwise the status alone decides.
func (d *Document) isSynchronizedEverywhere(in Input, database string) bool {
	primary := primaryReport(in.Reports)
	hasPrimaryMeasurements := primary != nil && primary.MeasuredAgoSeconds != nil

	statuses := map[string]v1alpha1.ReplicaStatus{}
	for _, r := range in.Group.Status.ReplicaStatuses {
		statuses[r.Name] = r
	}

	for i, spec := range in.Group.Replicas() {
		if spec.AvailabilityMode == v1alpha1.ConfigurationOnly {
			continue
		}

		replica := in.Group.ReplicaName(i)
		if d.mayBeDamaged(in, replica, database) {
			return false
		}

		if !hasPrimaryMeasurements {
			// The status is the only source, and it is worthless without an operator.
			if in.isOperatorDown() || !isSynchronizedInStatus(statuses[replica], database) {
				return false
			}

			continue
		}

		synchronizedInReport := slices.ContainsFunc(d.Databases, func(db Database) bool {
			return db.Name == database && db.Replica == replica && db.InStep
		})
		// The report can be seconds older than the operator's list of the copies that are behind.
		behindInStatus := slices.ContainsFunc(statuses[replica].Databases,
			func(db v1alpha1.ReplicaDatabaseStatus) bool {
				return db.Name == database &&
					(db.Suspended || !isSynchronized(db.SynchronizationState, spec.AvailabilityMode))
			})

		if !synchronizedInReport || (behindInStatus && !in.isOperatorDown()) {
			return false
		}
	}

	return true
}

// isSynchronizedInStatus reports whether the status shows the database as synchronized on the replica. The status lists
// only the copies that are behind, so an unlisted copy has the state of the replica as a whole.
func isSynchronizedInStatus(replica v1alpha1.ReplicaStatus, database string) bool {
	if !replica.Reachable {
		return false
	}

	for _, db := range replica.Databases {
		if db.Name == database {
			return !db.Suspended && isSynchronized(db.SynchronizationState, replica.AvailabilityMode)
		}
	}

	return isSynchronized(replica.SynchronizationState, replica.AvailabilityMode)
}

// setSeeding lists the replicas on which the seeding of a database is in progress or has failed.
func (d *Document) setSeeding(in Input) {
	primary := primaryReport(in.Reports)
	if primary == nil {
		return
	}

	for i := range d.Replicas {
		row := &d.Replicas[i]

		seeding, inProgress := seedingProgressOf(row.Name, primary, in.Reports[row.Name].Rebuilds)
		if !inProgress || row.Fenced {
			continue
		}

		d.Seeding = append(d.Seeding, seeding)

		// Show the progress as the replica's state, unless that state names worse trouble.
		if slices.Contains([]ag.ReplicaState{
			ag.StateSeeding, ag.StateNotSynchronizing, ag.StateInitializing,
			// these states cover only the databases that the replica already has
			ag.StateConnected, ag.StateSynchronizing, ag.StateSynchronized,
		}, row.StateKind) {
			row.StateKind = ag.StateSeeding
			row.stateDetail = formatFraction(seeding.Done, seeding.Total)
		}
	}
}

// seedingProgressOf sums up the seeding of all databases on one replica, from the primary's report. rebuilds lists the
// copies that the replica restores from the backup store instead. inProgress is true if a seeding is unfinished.
func seedingProgressOf(
	replica string,
	primary *managerapi.Report,
	rebuilds []ag.Rebuild,
) (seeding Seeding, inProgress bool) {
	seeding = Seeding{Replica: replica, From: primary.Replica, Databases: []SeedingStatus{}}
	for _, dbCopy := range primary.CopiesOf(replica) {
		database := seedingStatusOf(primary, dbCopy)
		database.applyRebuilds(rebuilds)

		seeding.Total++
		switch database.State {
		case "done":
			seeding.Done++
		case "behind":
			// This copy is not being seeded: it catches up, or the operator repairs it.
			continue
		default:
			inProgress = true
		}

		// The seeding of the replica began with the earliest transfer that is not done yet.
		history := seedingHistoryOf(primary, dbCopy)
		isUnfinished := history != nil && history.StartedAt != nil && database.State != "done"
		if isUnfinished && (seeding.Started == nil || history.StartedAt.Before(*seeding.Started)) {
			seeding.Started = humanize.Instant(*history.StartedAt)
		}

		// It ends with the slowest transfer.
		if database.LeftSeconds != nil &&
			(seeding.LeftSeconds == nil || *database.LeftSeconds > *seeding.LeftSeconds) {
			seeding.LeftSeconds = database.LeftSeconds
		}

		seeding.Databases = append(seeding.Databases, database)
	}

	return seeding, inProgress
}

// applyRebuilds corrects the seeding state of one database with what the receiving replica reports. A replica can
// restore a copy from the backup store instead of being seeded by the primary. Each such restore is a Rebuild.
func (s *SeedingStatus) applyRebuilds(rebuilds []ag.Rebuild) {
	for _, rebuild := range rebuilds {
		switch {
		case s.State == "done": // a finished copy needs no correction
		case rebuild.Database == s.Database && rebuild.Failure != "":
			s.StoreFailure = rebuild.Failure
		case rebuild.Database == s.Database:
			*s = SeedingStatus{Database: s.Database, State: "copying", FromStore: true}
			if rebuild.TotalBytes > 0 {
				s.Transferred = &rebuild.Bytes
				s.Size = &rebuild.TotalBytes
			}

			if rebuild.SecondsLeft > 0 {
				s.LeftSeconds = new(float64(rebuild.SecondsLeft))
			}

		case rebuild.Failure == "" && s.State != "copying": // another database is being restored first
			s.State = "waiting"
			s.Failure = ""
		}
	}
}

// seedingHistoryOf returns the primary's record of the seeding of a copy, or nil.
func seedingHistoryOf(primary *managerapi.Report, dbCopy managerapi.Copy) *managerapi.Seeding {
	for i, s := range primary.Seeding {
		if s.Replica == dbCopy.Replica && s.Database == dbCopy.Database {
			return &primary.Seeding[i]
		}
	}

	return nil
}

// seedingStatusOf derives the seeding state of one copy from the primary's report. The state "behind" means that the
// copy is not synchronizing, but is not being seeded either.
func seedingStatusOf(primary *managerapi.Report, dbCopy managerapi.Copy) SeedingStatus {
	status := SeedingStatus{Database: dbCopy.Database}
	history := seedingHistoryOf(primary, dbCopy)
	if history != nil {
		status.Attempts = history.Attempts
		status.Failure = history.Failure
		status.Transferred = history.TransferredBytes
		status.Size = history.SizeBytes
		status.Rate = history.BytesPerSecond
	}

	switch {
	case dbCopy.Sync == ag.SyncSynchronized || dbCopy.Sync == ag.SyncSynchronizing:
		status.State = "done"
		status.Failure = ""
		status.Rate = nil
	case history == nil:
		status.State = "behind"
	case history.CompletedAt != nil && history.State == "FAILED":
		status.State = "failed"
	// CHECK_IF_SEEDING_NEEDED without a failure is a leftover of a failover.
	case history.CompletedAt != nil, history.State == "CHECK_IF_SEEDING_NEEDED" && history.Failure == "":
		status.State = "behind"
	case history.TransferredBytes != nil:
		status.State = "copying"
		if status.Size != nil && status.Rate != nil && *status.Rate > 0 {
			left := max(0, float64(*status.Size-*status.Transferred)/float64(*status.Rate))
			left = float64(time.Duration(left*float64(time.Second)).Round(time.Second)) / float64(time.Second)
			status.LeftSeconds = &left
		}
	case history.State == "CATCHUP":
		status.State = "catching up"
	case history.Attempts > 1:
		status.State = "retry"
	default:
		status.State = "waiting"
	}

	return status
}
