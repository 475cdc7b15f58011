package backup

import (
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// listing is the document of backup list. Every key is always present, and lists are never null.
type listing struct {
	APIVersion string          `json:"apiVersion"`
	Kind       string          `json:"kind"`
	Store      string          `json:"store"`
	Archives   []listedArchive `json:"archives"`
	// EarlierArchives names the archives of a server that are not listed, because it no longer writes to them.
	EarlierArchives []string `json:"earlierArchives"`

	// isOfOneDatabase is true with --database. It matters only to the text output.
	isOfOneDatabase bool
	// isUnfolded is true if the text shows each database by itself.
	isUnfolded bool
}

type listedArchive struct {
	Archive string `json:"archive"`
	// Namespace and Name are those of the server that writes, or wrote, to the archive.
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
	// Error is why the archive cannot be read, or empty.
	Error string `json:"error"`
	// Unusable describes objects that are missing or damaged.
	Unusable  []string         `json:"unusable"`
	Databases []listedDatabase `json:"databases"`
	Named     []backup.Named   `json:"named"`

	// absent are the live databases of which the archive has no backups.
	absent []backup.Restorable
}

// listedDatabase has the members of [backup.DatabaseTimeline], and the holes between the windows.
type listedDatabase struct {
	Name             string     `json:"name"`
	Family           string     `json:"family"`
	Replica          string     `json:"replica"`
	Windows          []span     `json:"windows"`
	Abandoned        []span     `json:"abandoned"`
	Holes            []span     `json:"holes"`
	LastFull         *time.Time `json:"lastFull"`
	LastDifferential *time.Time `json:"lastDifferential"`
	LastLog          *time.Time `json:"lastLog"`
	Bytes            int64      `json:"bytes"`
	RawBytes         int64      `json:"rawBytes"`
	ListedFrom       *time.Time `json:"listedFrom"`
	// RestoreSeconds is an estimate, or null if none is known.
	RestoreSeconds *int64 `json:"restoreSeconds"`

	// LiveLog is true if the log of the live database continues the last window until now.
	LiveLog bool `json:"liveLog"`
	// SavedUntil is the time until which the store has every commit of the live database, or null.
	SavedUntil *time.Time `json:"savedUntil"`

	// shown is the input of the text output.
	shown backups.Shown
}

type span struct {
	From  time.Time `json:"from"`
	Until time.Time `json:"until"`
}

func newListing(store string) listing {
	return listing{
		APIVersion:      cmdline.APIVersion,
		Kind:            "BackupList",
		Store:           store,
		Archives:        []listedArchive{},
		EarlierArchives: []string{},
	}
}

// databasesOf converts the databases of a backup timeline to the form that `backup list` prints. If onlyDatabase is not
// empty, all other databases are left out.
func databasesOf(contents backup.Listing, onlyDatabase string, retention backups.Retention) []listedDatabase {
	listed := []listedDatabase{}
	for _, database := range contents.Databases {
		if onlyDatabase != "" && database.Name != onlyDatabase {
			continue
		}

		shown := backups.WithoutNamedMoments(contents, database, retention)
		// A gap may be a hole, so a program that checks for holes must see it.
		holes := slices.Concat(shown.Gaps, backups.Holes(shown.Windows, database.LastLog))

		listed = append(listed, listedDatabase{
			Name:             database.Name,
			Family:           database.Family,
			Replica:          database.Replica,
			Bytes:            database.Bytes,
			RawBytes:         database.RawBytes,
			shown:            shown,
			LiveLog:          slices.ContainsFunc(database.Windows, func(w backup.Window) bool { return w.LiveLog }),
			SavedUntil:       humanize.Instant(database.Live.SavedUntil),
			Windows:          selectSpans(database.Windows, false),
			Abandoned:        selectSpans(database.Windows, true),
			Holes:            selectSpans(holes, false),
			LastFull:         humanize.Instant(database.LastFull),
			LastDifferential: humanize.Instant(database.LastDifferential),
			LastLog:          humanize.Instant(database.LastLog),
			ListedFrom:       humanize.Instant(database.ListedFrom),
		})
	}

	return listed
}

// namedBackupsOf returns the named backups that contain a database, or all of them if database is empty.
func namedBackupsOf(contents backup.Listing, database string) []backup.Named {
	return slices.DeleteFunc(append([]backup.Named{}, contents.Named...), func(named backup.Named) bool {
		return database != "" && !slices.Contains(named.Databases, database)
	})
}

// selectSpans returns the start and the end, in UTC, of each restore window whose Abandoned field equals wantAbandoned.
// The result is never nil, so that JSON shows an empty list.
func selectSpans(windows []backup.Window, wantAbandoned bool) []span {
	spans := []span{}
	for _, window := range windows {
		if window.Abandoned == wantAbandoned {
			spans = append(spans, span{From: window.From.UTC(), Until: window.Until.UTC()})
		}
	}

	return spans
}

// countUnreadable counts the archives that cannot be read.
func (l listing) countUnreadable() (n int) {
	for _, a := range l.Archives {
		if a.Error != "" {
			n++
		}
	}

	return n
}

func (l listing) hasDatabases() bool {
	return slices.ContainsFunc(l.Archives, func(a listedArchive) bool { return len(a.Databases) > 0 })
}
