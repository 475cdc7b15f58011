//go:build linux

package databases

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// The record of databases lists the databases that were ever in the group, with their settings. The primary's instance
// manager updates it from its server, and the secondaries copy it, so that each has the record when it is promoted.

const (
	// roundsPerRead is the number of rounds between two reads of the databases, or between two requests to other
	// instance managers. A newly promoted primary reads in every round.
	roundsPerRead = 5
	// recordTimeout bounds one round.
	recordTimeout = 10 * time.Second
	// LogsEvery is the interval between two measurements of the transaction logs.
	LogsEvery = time.Minute
	// restoreRetryDelay is the delay before settings that were not applied are tried again.
	restoreRetryDelay = time.Minute
)

// record implements agops.DatabaseRecord.
type record struct{ maintainer *Maintainer }

// load returns the stored record, or an empty one if the stored one belongs to another resource.
func (r record) load() ag.DatabaseRecord {
	known := r.maintainer.Objects.Get().Databases
	if known.AGUID != r.maintainer.Config.UID { // the record belongs to another custom resource
		return ag.DatabaseRecord{AGUID: r.maintainer.Config.UID}
	}

	return known
}

// applyChange applies change to the record and returns once the result is on disk. It may call change twice.
func (r record) applyChange(change func(ag.DatabaseRecord) ag.DatabaseRecord) error {
	current := r.load()
	if reflect.DeepEqual(change(current), current) {
		return nil
	}

	return r.maintainer.Objects.Update(func(o *volume.Objects) {
		if o.Databases.AGUID != r.maintainer.Config.UID {
			o.Databases = ag.DatabaseRecord{AGUID: r.maintainer.Config.UID}
		}

		o.Databases = change(o.Databases)
	})
}

// Lookup implements agops.DatabaseRecord. The record of a standalone server always counts as complete.
func (r record) Lookup(name, family string) objectsync.Found {
	f := objectsync.Lookup(r.load(), name, family)
	f.Complete = f.Complete || r.maintainer.Config.Group == ""

	return f
}

// Enter implements agops.DatabaseRecord.
func (r record) Enter(d ag.RecordedDatabase) error {
	return r.applyChange(func(x ag.DatabaseRecord) ag.DatabaseRecord { return objectsync.RecordDatabase(x, d) })
}

// Leave implements agops.DatabaseRecord.
func (r record) Leave(name, family string) error {
	return r.applyChange(func(x ag.DatabaseRecord) ag.DatabaseRecord {
		return objectsync.RecordTemporaryRemoval(x, name, family)
	})
}

// Delete implements agops.DatabaseRecord.
func (r record) Delete(name, family string) error {
	now := r.maintainer.Clock.Now().Wall

	return r.applyChange(func(x ag.DatabaseRecord) ag.DatabaseRecord {
		return objectsync.RecordDeletion(x, name, family, now)
	})
}

// RecordRestored records a database that the operator has just restored, so that it can join like a new one.
func (m *Maintainer) RecordRestored(name, family string) error {
	return record{m}.applyChange(func(x ag.DatabaseRecord) ag.DatabaseRecord {
		return objectsync.RecordRestore(x, name, family)
	})
}

// RecordLost records a database that existed and could not be restored, so that no empty one is created in its place.
func (m *Maintainer) RecordLost(name, family string) error {
	return record{m}.Enter(ag.RecordedDatabase{Name: name, Family: family})
}

// BeginRecord marks the record as complete, as it is for a group that was just created.
func (m *Maintainer) BeginRecord() error {
	return record{m}.applyChange(func(x ag.DatabaseRecord) ag.DatabaseRecord { x.Complete = true; return x })
}

// recordUpdater holds the state of the RecordLoop loop.
type recordUpdater struct {
	maintainer *Maintainer
	session    *local.Session
	record     record
	// restoreAt is when settings that could not be applied are tried again.
	restoreAt time.Duration
	// ownerless holds the databases whose previous owner has no login here. The value is the time since which that
	// login is all that is missing.
	ownerless map[string]time.Duration
	blocked   blockedOwners
	// epochWithoutLease is the epoch of a primary without a Lease.
	epochWithoutLease int64
	// logsAt is when the logs are measured next.
	logsAt time.Duration
}

// currentEpoch returns the number that orders this primary among its predecessors. Without a Lease, it is the
// record's epoch plus one.
func (k *recordUpdater) currentEpoch() int64 {
	if k.maintainer.HasLease() {
		return k.maintainer.deps.LeaseState().GrantedEpoch
	}

	if k.epochWithoutLease == 0 {
		k.epochWithoutLease = k.record.load().Epoch + 1
	}

	return k.epochWithoutLease
}

// RecordLoop updates the record of databases on the primary, and copies it on a secondary, until ctx ends.
func (m *Maintainer) RecordLoop(ctx context.Context) {
	updater := &recordUpdater{maintainer: m, session: m.NewSession(), record: record{m}, blocked: blockedOwners{}}
	defer updater.session.Close()

	for round := 0; m.Pause(ctx, m.Timing().RenewInterval); round++ {
		err := updater.runRound(ctx, round%roundsPerRead == 0)
		m.LogOnce("record of databases", err)

		if err != nil {
			updater.session.Close()
		}
	}
}

// runRound updates the record from the local server on the primary, and from the primary on a secondary. readDue is
// true once in roundsPerRead rounds.
func (k *recordUpdater) runRound(ctx context.Context, readDue bool) error {
	view := k.maintainer.View.Snapshot()
	if !view.Accepted || !view.Serving() || !view.LocalKnown {
		k.session.Close()
		return nil
	}

	if view.Local.Role != ag.RolePrimary {
		k.epochWithoutLease = 0
		k.logsAt = 0
		k.ownerless = nil
		clear(k.blocked)
		k.maintainer.View.Update(func(view *local.View) {
			view.UnsavedLogs = nil
			view.NotJoined = nil
			view.OwnersHeld = nil
		})
	}

	ctx, cancel := context.WithTimeout(ctx, recordTimeout)
	defer cancel()

	switch {
	case view.Local.Role == ag.RolePrimary && (k.maintainer.deps.HoldsLease() || !k.maintainer.HasLease()):
		return k.runPrimaryRound(ctx, view, readDue)
	case view.Local.Role == ag.RoleSecondary && readDue:
		return k.copyFromPrimary(ctx, view.Local.Primary)
	}

	return nil
}

// runPrimaryRound completes the record from the other replicas if necessary, updates it from the local server, and
// measures the transaction logs when that is due.
func (k *recordUpdater) runPrimaryRound(ctx context.Context, view local.Facts, readDue bool) error {
	if readDue && !k.record.load().Complete {
		if err := k.mergePeerRecords(ctx); err != nil {
			return err
		}
	}

	now := k.maintainer.Clock.Now().Mono
	isNewPrimary := view.PrimaryKnown && now-view.PrimaryAt < local.NewPrimaryPeriod
	if readDue || isNewPrimary {
		if err := k.updateFromServer(ctx); err != nil {
			return err
		}
	}

	if now >= k.logsAt && !isNewPrimary {
		k.logsAt = now + LogsEvery
		conn, err := k.session.Open(ctx)
		if err == nil {
			err = k.maintainer.measureLogs(ctx, conn)
		}

		k.maintainer.LogOnce("size of transaction logs", err)
	}

	return nil
}

// updateFromServer records the databases that are in the group and restores their settings. It skips those with a
// running task, which may remove them from the group again.
func (k *recordUpdater) updateFromServer(ctx context.Context) error {
	busy := k.maintainer.deps.Busy()

	seen, err := k.readDatabases(ctx)
	if err != nil {
		return err
	}

	// A task may have begun or ended during the query, so the tasks from before and after it both count.
	busy = append(busy, k.maintainer.deps.Busy()...)
	epoch := k.currentEpoch()
	var toRestore []objectsync.SettingsToRestore
	err = k.record.applyChange(func(r ag.DatabaseRecord) ag.DatabaseRecord {
		r, toRestore = objectsync.RecordSeenDatabases(r, epoch, seen, busy)
		return r
	})
	removed := objectsync.RemovedFromGroup(k.record.load(), seen)
	notJoined := objectsync.CountNotJoined(seen, k.maintainer.CurrentConfig().IgnoredDatabases)
	k.maintainer.View.Update(func(v *local.View) {
		v.Removed = removed
		v.NotJoined = &notJoined
	})
	toRestore = k.blocked.filterDue(toRestore, k.maintainer.Clock.Now().Mono)
	defer k.maintainer.View.Update(func(v *local.View) { v.OwnersHeld = k.blocked.listProblems() })

	if err != nil || len(toRestore) == 0 || k.maintainer.Clock.Now().Mono < k.restoreAt {
		return err
	}

	if err = k.restoreSettings(ctx, toRestore, epoch); err != nil && !local.InsideUnavailable(err) {
		k.restoreAt = k.maintainer.Clock.Now().Mono + restoreRetryDelay
	}

	return err
}

// readDatabases returns the user databases, without those that belong to a restore: they are neither
// leftovers nor meant to join.
func (k *recordUpdater) readDatabases(ctx context.Context) ([]ag.SeenDatabase, error) {
	conn, err := k.session.Open(ctx)
	if err != nil {
		return nil, err
	}

	rows, err := mssql.Rows(conn.Query(ctx, tsql.UserDatabases()))
	if err != nil {
		return nil, err
	}

	var seen []ag.SeenDatabase
	restores := k.maintainer.Objects.Get().Unmanaged()
	for _, row := range rows {
		belongsToRestore := !row.Bool(tsql.DatabaseGrouped) && restores.Has(row.Text(tsql.DatabaseName))
		if belongsToRestore || k.maintainer.Config.Containment().System(row.Text(tsql.DatabaseName)) {
			continue
		}

		seen = append(seen, ag.SeenDatabase{
			Name:    row.Text(tsql.DatabaseName),
			Family:  row.Text(tsql.DatabaseFamily),
			Grouped: row.Bool(tsql.DatabaseGrouped),
			DatabaseSettings: ag.DatabaseSettings{
				Owner:       hex.EncodeToString(row.Bytes(tsql.DatabaseOwner)),
				Trustworthy: row.Bool(tsql.DatabaseTrustworthy),
				Chaining:    row.Bool(tsql.DatabaseChaining),
			},
		})
	}

	return seen, nil
}

// mergePeerRecords merges the records of the other instance managers into this one, and marks it complete if all
// of them responded.
func (k *recordUpdater) mergePeerRecords(ctx context.Context) error {
	var unreachable []string
	for _, replica := range k.maintainer.Replicas() {
		if replica.Name == k.maintainer.Identity.Pod || replica.Mode == ag.ModeConfigurationOnly {
			continue
		}

		peerRecord, err := k.maintainer.Peers.Databases(ctx, k.maintainer.Peer(replica.Name))
		if err != nil && !managerapi.IsUnsupported(err) {
			unreachable = append(unreachable, replica.Name)
			continue
		}

		if err = k.record.applyChange(func(x ag.DatabaseRecord) ag.DatabaseRecord {
			return objectsync.Merge(x, peerRecord)
		}); err != nil {
			return err
		}
	}

	if len(unreachable) > 0 {
		return fmt.Errorf("%s did not tell which databases there were: new ones are created only when a person asks",
			strings.Join(unreachable, ", "))
	}

	return k.maintainer.BeginRecord()
}

// copyFromPrimary copies the primary's record, and drops the local copies of databases that the operator has deleted.
func (k *recordUpdater) copyFromPrimary(ctx context.Context, primary string) error {
	peer := k.maintainer.Peer(primary)
	if peer.Name == "" {
		return nil
	}

	primaryRecord, err := k.maintainer.Peers.Databases(ctx, peer)
	if err != nil {
		return err
	}

	if k.maintainer.deps.Seeding != nil && primaryRecord.AGUID == k.maintainer.Config.UID {
		k.maintainer.deps.Seeding.StartCopies(primaryRecord.Wanted)
	}

	primaryRecord.Wanted = nil

	err = k.record.applyChange(func(current ag.DatabaseRecord) ag.DatabaseRecord {
		// Without a Lease, accept the record of the current primary even if the local epoch is higher.
		if !k.maintainer.HasLease() {
			current.Epoch = min(current.Epoch, primaryRecord.Epoch)
		}

		return objectsync.AdoptPrimaryRecord(current, primaryRecord)
	})
	if err != nil {
		return err
	}

	return k.dropDeletedCopies(ctx, primaryRecord)
}

// dropDeletedCopies drops the local copies of the databases that the primary's record marks as deleted.
func (k *recordUpdater) dropDeletedCopies(ctx context.Context, primaryRecord ag.DatabaseRecord) error {
	var deleted []ag.RecordedDatabase
	for _, d := range primaryRecord.Databases {
		if d.Deleted && primaryRecord.AGUID == k.maintainer.Config.UID {
			deleted = append(deleted, d)
		}
	}

	if len(deleted) == 0 {
		return nil
	}

	seen, err := k.readDatabases(ctx)
	if err != nil {
		return err
	}

	var errs []error
	for _, s := range seen {
		for _, d := range deleted {
			if !s.Grouped && s.Family == d.Family && strings.EqualFold(s.Name, d.Name) {
				errs = append(errs, k.maintainer.dropLeftoverCopy(ctx, d))
			}
		}
	}

	return errors.Join(errs...)
}

// dropLeftoverCopy drops this secondary's copy of a database that was deleted on the primary.
func (m *Maintainer) dropLeftoverCopy(ctx context.Context, database ag.RecordedDatabase) error {
	conn, _, err := m.DialSysadminOrOperator(ctx)
	if err != nil {
		return err
	}

	defer func() { _ = conn.Close() }()

	err = mssql.ExecGuarded(ctx, conn, tsql.DropLeftCopy(m.Config.Group, database))
	if e := mssql.AsError(err); e != nil && e.Kind == ag.ErrGuard {
		return nil // the guard failed, so the database is not the operator's to drop
	}

	if err != nil {
		return fmt.Errorf("drop the copy of the deleted database %s: %w", database.Name, err)
	}

	m.Log.Info("Copy of a deleted database was dropped", "database", database.Name)

	return nil
}
