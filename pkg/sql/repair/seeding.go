package repair

import (
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

const (
	// seedingStartTimeout is how long a seeding may take to start while the primary sends no other. One that was under way
	// when the primary changed may never start again by itself.
	seedingStartTimeout = time.Minute
	// seedingTimeout is how long a copy that should come may show nothing at all.
	seedingTimeout = 5 * time.Minute
	// streamTimeout is added to the time in which the files of a database are made on a slow disk, at
	// slowDiskBytesPerSecond bytes a second: no data flows before the log file has been written in its whole size.
	streamTimeout          = 30 * time.Minute
	slowDiskBytesPerSecond = 20e6
)

// SeedingTimeout is how long a seeding may make no progress before it is begun again. streams: the
// server shows that it runs, with so many bytes to copy.
func SeedingTimeout(streams bool, size int64) time.Duration {
	if !streams {
		return seedingTimeout
	}

	return streamTimeout + time.Duration(float64(size)/slowDiskBytesPerSecond)*time.Second
}

// isBeingSeeded: a database is being copied to the replica. SET ROLE there, or a restart of an endpoint on
// the way, cancels that (FG 4.7). Nothing is copied to one that is RESOLVING.
func (p *pass) isBeingSeeded(r *Replica) bool {
	return r.Remote != nil && r.Remote.Seeding && r.Local.Role != ag.RoleResolving && !p.Omit.Has("seeding") &&
		slices.ContainsFunc(p.Seedings, func(s ag.SeedingSighting) bool {
			return s.Replica == r.Name && max(p.Clock.Began-s.Seen, 0) < s.Patience
		})
}

// Seedings are those that the primary tells of, or that should be there, each with the time at
// which it last went on. The watch is that of the same process' previous pass.
func Seedings(s ag.Snapshot, w ag.Watch, c ag.Clock) []ag.SeedingSighting {
	var out []ag.SeedingSighting
	for i := range s.Replicas {
		r := &s.Replicas[i]
		if r.Remote == nil || (!r.Remote.Seeding && (!lacksCopy(r) || r.Rebuilding())) {
			continue
		}

		x := ag.SeedingSighting{
			Replica:  r.Name,
			Bytes:    r.Remote.SeededBytes,
			Copies:   describeJoinProgress(r),
			Seen:     c.Ended,
			Patience: SeedingTimeout(r.Remote.Seeding, r.Remote.SeedingSize),
		}
		var old ag.SeedingSighting
		if i := slices.IndexFunc(w.Seedings, func(s ag.SeedingSighting) bool { return s.Replica == r.Name }); i >= 0 {
			old = w.Seedings[i]
		}

		if !r.Remote.Seeding && (old.Patience <= seedingStartTimeout || (old.Patience >= streamTimeout && hasNoPartialCopy(r))) {
			// it has neither started nor been restarted; a stream that has ended was another one
			x.Patience = seedingStartTimeout
		}

		if old.Bytes == x.Bytes &&
			(old.Copies == x.Copies || old.Copies == "") &&
			old.Patience == x.Patience &&
			old.Seen <= x.Seen {
			x.Seen = old.Seen
		}

		out = append(out, x)
	}

	return out
}

// describeJoinProgress changes with the progress that no stream shows: a copy joins, or one that does not follow yet receives log.
func describeJoinProgress(r *ag.Replica) string {
	var ends []string
	for _, db := range r.Remote.Databases {
		if !db.Joined || db.Sync == ag.SyncNotSynchronizing {
			ends = append(ends, db.HardenedLSN)
		}
	}

	return fmt.Sprint(len(ends), ends)
}

// lacksCopy: the primary is connected to the replica and shows no joined copy of some database, or one that was dropped.
// An asynchronous copy that has everything waits for new log, however long.
func lacksCopy(r *ag.Replica) bool {
	if r.Mode == ag.ModeConfigurationOnly ||
		!r.Remote.Connected ||
		(r.Mode == ag.ModeAsynchronous && r.Remote.Seeding && r.Remote.SeededBytes == 0) {
		return false
	}

	return hasDroppedCopy(r) || slices.ContainsFunc(r.Remote.Databases, func(x ag.Database) bool { return !x.Joined })
}

// hasNoPartialCopy reports whether the replica responds, and has no part of any copy that it lacks.
func hasNoPartialCopy(r *ag.Replica) bool {
	return r.Local.Reach == ag.ReachOK && !slices.ContainsFunc(r.Remote.Databases, func(x ag.Database) bool {
		return !x.Joined &&
			slices.ContainsFunc(r.Local.UserDatabases, func(d ag.UserDatabase) bool { return d.Name == x.Name })
	})
}

// Stalled names the replicas that lack a copy and have received nothing for so long that their
// seeding has to be begun again; now is the clock of the watch.
func Stalled(w ag.Watch, now time.Duration) []string {
	// SQL Server runs a limited number of seedings, and the others show nothing while they wait.
	queued := slices.ContainsFunc(w.Seedings, func(s ag.SeedingSighting) bool { return s.Patience >= streamTimeout })
	var out []string
	for _, s := range w.Seedings {
		if still := now - s.Seen; still >= s.Patience && (!queued || still >= seedingTimeout) {
			out = append(out, s.Replica)
		}
	}

	return out
}

// Restarted returns the seedings after that of this replica was started again.
func Restarted(w ag.Watch, replica string, now time.Duration) []ag.SeedingSighting {
	others := slices.DeleteFunc(slices.Clone(w.Seedings), func(s ag.SeedingSighting) bool {
		return s.Replica == replica
	})

	return append(others, ag.SeedingSighting{Replica: replica, Seen: now, Patience: seedingTimeout})
}
