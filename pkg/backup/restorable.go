package backup

import (
	"slices"
	"time"
)

// Restorable says to which times one database of a server can be restored, and which of its commits the store has. The
// instance manager that backs up the database works it out, and every screen, the condition and the metrics show that
// one result.
type Restorable struct {
	Database string `json:"database"`
	Family   string `json:"family,omitempty"`
	// Replica is set for a database outside the group: it names the server that has it.
	Replica string `json:"replica,omitempty"`
	// Limit is empty for a database with a full backup and log backups.
	Limit Limit `json:"limit,omitempty"`
	// State is set for a database that is not online, such as OFFLINE.
	State string `json:"state,omitempty"`
	// From and Until bound the newest time in which the store alone can restore every moment. From is zero until the
	// older backups have been listed.
	From  time.Time `json:"from,omitzero"`
	Until time.Time `json:"until,omitzero"`
	// LiveLog is true if the log of the live database continues that time until now. A restore backs it up first.
	LiveLog bool `json:"liveLog,omitempty"`
	// SavedUntil is the time until which the store has every commit. It advances without a backup while the database is
	// idle. It is zero if nothing can be restored.
	SavedUntil time.Time `json:"savedUntil,omitzero"`
	// LastBackup is the end of the newest backup in the store.
	LastBackup time.Time `json:"lastBackup,omitzero"`
	// Created is when the database was created, restored or renamed. It is set only if From is its first backup.
	Created time.Time `json:"created,omitzero"`
}

// Limit says why a database cannot be restored to every moment.
type Limit string

const (
	// LimitNoLogBackups means that only the moments of its full and differential backups can be restored, as in SIMPLE
	// recovery. From and Until are those of the oldest and the newest.
	LimitNoLogBackups Limit = "NoLogBackups"
	// LimitBesideGroup means that it is a secondary's own database, and that its name means one of the group.
	LimitBesideGroup Limit = "BesideGroup"

	// LimitNoFullBackup means that the store has no usable full backup.
	LimitNoFullBackup Limit = "NoFullBackup"
	// LimitNoCertificate means that its newest backups need a certificate that the server or the archive lacks.
	LimitNoCertificate Limit = "NoCertificate"
	// LimitUnread means that its backups are not known. They cannot be found while it has never been online.
	LimitUnread Limit = "Unread"

	// LimitExcluded means that it is in spec.backup.excludedDatabases.
	LimitExcluded Limit = "Excluded"
	// LimitCopy means that it is a restored or kept copy, or is being restored. It gets no backups on purpose.
	LimitCopy Limit = "Copy"
)

// IsLeftOut reports whether the database gets no backups on purpose.
func (r Restorable) IsLeftOut() bool { return r.Limit == LimitExcluded || r.Limit == LimitCopy }

// Label names the database for people.
func (r Restorable) Label() string {
	if r.Replica == "" {
		return r.Database
	}

	return r.Database + " on " + r.Replica
}

// Latest returns the latest moment that is known to be restorable while the server runs.
func (r Restorable) Latest() time.Time {
	if r.LiveLog && r.SavedUntil.After(r.Until) {
		return r.SavedUntil
	}

	return r.Until
}

// Is reports whether a timeline is that of this database. If its family is unknown, the name decides.
func (r Restorable) Is(timeline DatabaseTimeline) bool {
	return r.Database == timeline.Name && r.Replica == timeline.Replica &&
		(r.Family == timeline.Family || r.Family == "")
}

// WithLiveDatabases returns a copy of a timeline with what a server says of its databases. Each window is marked that
// the log of one continues. The timeline can be older than live.
func (t Timeline) WithLiveDatabases(live []Restorable) Timeline {
	t.Absent = slices.Clone(live)
	t.Databases = slices.Clone(t.Databases)

	for i, listed := range t.Databases {
		isListed := func(database Restorable) bool { return database.Is(listed) }

		var found Restorable
		if j := slices.IndexFunc(live, isListed); j >= 0 {
			found = live[j]
		}

		t.Databases[i] = listed.withLiveLog(found)
		t.Absent = slices.DeleteFunc(t.Absent, isListed)
	}

	return t
}

// withLiveLog marks the newest window that overlaps the restorable time of the live database, if its log continues that
// time. It clears all other marks.
func (d DatabaseTimeline) withLiveLog(live Restorable) DatabaseTimeline {
	d.Windows = slices.Clone(d.Windows)
	d.Live = live
	canMark := live.LiveLog

	for i, window := range slices.Backward(d.Windows) {
		overlaps := !window.From.After(live.Until) && !window.Until.Before(live.From)

		d.Windows[i].LiveLog = canMark && overlaps && !window.Abandoned
		canMark = canMark && !d.Windows[i].LiveLog
	}

	return d
}

// FindUncovered returns the time from the first to the last moment of wanted that is in none of the windows, which must
// be in order of time. It returns false if they cover all of it.
func FindUncovered(windows []Window, wanted Window) (Window, bool) {
	const resolution = time.Millisecond

	first := wanted.From.Truncate(resolution)
	last := wanted.Until.Truncate(resolution)

	for _, window := range windows {
		if window.Contains(first) {
			first = window.Until.Add(resolution)
		}
	}

	for _, window := range slices.Backward(windows) {
		if window.Contains(last) {
			last = window.From.Add(-resolution)
		}
	}

	return Window{From: first, Until: last}, !first.After(last)
}
