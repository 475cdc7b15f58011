package observe

import (
	"maps"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// keptReadingsLifetime is enough for one pass to nominate a replica, and for the next one to begin.
const keptReadingsLifetime = 5 * time.Second

// keptReadings are slow readings that began after the death of the primary was proven. They show every acknowledged
// commit, so the election that follows the nomination need not wait for new ones (R10).
type keptReadings struct {
	readings *slowReadings
	endedAt  time.Time
}

// keepReadings stores a group's finished readings for its next pass.
func (s *SlowServers) keepReadings(key ag.Key, readings *slowReadings, now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.kept == nil {
		s.kept = map[ag.Key]keptReadings{}
	}

	s.kept[key] = keptReadings{readings: readings, endedAt: now}
}

// takeReadings removes and returns the readings that are kept for a group, or nil. It also drops expired ones.
func (s *SlowServers) takeReadings(key ag.Key, now time.Time) *slowReadings {
	if s == nil {
		return nil
	}

	s.mu.Lock()
	defer s.mu.Unlock()

	maps.DeleteFunc(s.kept, func(_ ag.Key, kept keptReadings) bool {
		return now.Sub(kept.endedAt) > keptReadingsLifetime
	})

	readings := s.kept[key].readings
	delete(s.kept, key)

	return readings
}

// completeFromKeptReadings returns a copy of the snapshot with the readings of the previous pass, and reports whether
// there are any that are still valid.
func (o Observer) completeFromKeptReadings(
	key ag.Key,
	snapshot ag.Snapshot,
	deadPrimary func(ag.Snapshot) string,
) (ag.Snapshot, bool) {
	readings := o.Slow.takeReadings(key, o.Clock.Now())
	if readings == nil {
		return ag.Snapshot{}, false
	}

	// The Lease has changed since the previous pass, so the question is asked again, about the snapshot from before
	// the readings.
	dead := deadPrimary(readings.before)
	if dead == "" || !isGroupUnchanged(readings.before, snapshot, dead) {
		return ag.Snapshot{}, false
	}

	// Only a primary's view of the others is used, and there is no primary.
	unusedViews := make([]remoteView, len(snapshot.Replicas))

	snapshot.Replicas = slices.Clone(snapshot.Replicas)
	readings.applyTo(snapshot.Replicas, unusedViews)

	return snapshot, true
}
