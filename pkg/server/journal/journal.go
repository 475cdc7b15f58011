// Package journal derives status.journal, the lasting record of a group or an instance. It does no I/O. Begin reading
// at [Next].
package journal

import (
	"cmp"
	"maps"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

const (
	// MaxPerKind is how many entries of each kind a journal keeps.
	MaxPerKind = 30
	// maxClockSkew is how far in the future an entry may lie. One from a wrong clock would never be the oldest.
	maxClockSkew = time.Hour

	requested = "requested"
)

// Next returns the server's journal with the changes of its settings since the last call, and with the entries that
// were seen elsewhere. These may repeat what the journal has. Only a view with managedFields can name a field manager.
func Next(view server.View, seen []v1alpha1.JournalEntry, now time.Time) *v1alpha1.Journal {
	current := settingsOf(view)
	next := &v1alpha1.Journal{
		Since:      metav1.NewTime(now),
		Generation: view.Meta().Generation,
		Settings:   current.values(),
		NoteDigest: digest(view.Meta().UID, view.Meta().Annotations[v1alpha1.AnnotationChangeNote]),
	}

	if stored := view.Status().Journal; stored != nil {
		next.Since = stored.Since
		next.Entries = stored.Entries

		// Unlike what was seen, a change is derived once, so an equal entry is a second change within one second.
		for _, change := range changesSince(stored, next, view, current, now) {
			next.Entries = insert(next.Entries, change)
		}
	}

	// A database or login can be older than its server, or have belonged to an earlier one of that name.
	seen = slices.DeleteFunc(slices.Concat(seen, ofServer(view)), func(entry v1alpha1.JournalEntry) bool {
		return entry.At.Before(&view.Meta().CreationTimestamp) || entry.At.After(now.Add(maxClockSkew))
	})
	next.Entries = Merge(next.Entries, seen)

	return next
}

// changesSince returns an entry for each setting that differs between two journals of a server.
func changesSince(
	stored, next *v1alpha1.Journal,
	view server.View,
	current settings,
	now time.Time,
) (changes []v1alpha1.JournalEntry) {
	var note v1alpha1.ChangeNote
	if next.NoteDigest != stored.NoteDigest {
		note = noteOf(view.Meta())
	}

	isNoteUsed := false

	for _, key := range changedKeys(stored.Settings, next.Settings) {
		entry := v1alpha1.JournalEntry{
			At:      metav1.NewTime(now),
			Kind:    kindOfSetting(key),
			Subject: shorten(key),
			Old:     stored.Settings[key].Text,
			New:     next.Settings[key].Text,
		}

		switch {
		case entry.Kind == v1alpha1.JournalSpec && stored.Generation == next.Generation:
			continue // A new release has another default.
		case entry.Kind == v1alpha1.JournalRequest && entry.New == "":
			continue // The request's result has its own entry.
		case entry.Kind == v1alpha1.JournalRequest:
			entry.Subject, entry.Old, entry.New = entry.New, "", requested
		}

		manager := managerOf(view.Meta(), current[key].path)
		entry.By = shorten(manager.Manager)
		entry.At = *cmp.Or(manager.Time, &entry.At)

		// No manager is listed for a field that was removed.
		if slices.Contains(note.Settings, key) && (manager.Manager == "" || manager.Manager == PluginManager) {
			entry.By, entry.Reason = cmp.Or(note.By, PluginManager), note.Reason
			isNoteUsed = true
		}

		changes = append(changes, entry)
	}

	// Some commands change no setting, such as cancel.
	if note.Command != "" && !isNoteUsed {
		changes = append(changes, v1alpha1.JournalEntry{
			At:      metav1.NewTime(now),
			Kind:    v1alpha1.JournalRequest,
			Subject: note.Command,
			New:     requested,
			By:      cmp.Or(note.By, PluginManager),
			Reason:  note.Reason,
		})
	}

	return changes
}

// changedKeys returns the sorted keys whose values differ.
func changedKeys(before, after map[string]v1alpha1.JournalValue) []string {
	keys := slices.AppendSeq(slices.Collect(maps.Keys(before)), maps.Keys(after))
	slices.Sort(keys)

	return slices.DeleteFunc(slices.Compact(keys), func(key string) bool { return before[key] == after[key] })
}

// Merge returns the entries with those added that they lack. To add the same ones again changes nothing, even if some
// were too old to be kept.
func Merge(entries, added []v1alpha1.JournalEntry) []v1alpha1.JournalEntry {
	for _, entry := range added {
		sameKind := ofKind(entries, entry.Kind)
		isKnown := slices.ContainsFunc(sameKind, func(known v1alpha1.JournalEntry) bool {
			return known.At.Equal(&entry.At) && known.Subject == entry.Subject && known.New == entry.New
		})
		isTooOld := len(sameKind) >= MaxPerKind && !entry.At.After(sameKind[0].At.Time)

		if !isKnown && !isTooOld {
			entries = insert(entries, entry)
		}
	}

	return entries
}

// insert returns a copy of the entries with one more at its time, and without the oldest of its kind past the limit.
func insert(entries []v1alpha1.JournalEntry, entry v1alpha1.JournalEntry) []v1alpha1.JournalEntry {
	entries = append(slices.Clone(entries), entry)
	slices.SortStableFunc(entries, func(a, b v1alpha1.JournalEntry) int { return a.At.Compare(b.At.Time) })

	if len(ofKind(entries, entry.Kind)) > MaxPerKind {
		oldest := slices.IndexFunc(entries, func(other v1alpha1.JournalEntry) bool { return other.Kind == entry.Kind })
		entries = slices.Delete(entries, oldest, oldest+1)
	}

	return entries
}

// ofKind returns the entries of one kind, in their order.
func ofKind(entries []v1alpha1.JournalEntry, kind v1alpha1.JournalKind) (found []v1alpha1.JournalEntry) {
	for _, entry := range entries {
		if entry.Kind == kind {
			found = append(found, entry)
		}
	}

	return found
}

// CrashesSince returns the crashes from a time on. journal may be nil.
func CrashesSince(journal *v1alpha1.Journal, since time.Time) []v1alpha1.JournalEntry {
	if journal == nil {
		return nil
	}

	return slices.DeleteFunc(ofKind(journal.Entries, v1alpha1.JournalCrash), func(crash v1alpha1.JournalEntry) bool {
		return crash.At.Time.Before(since)
	})
}
