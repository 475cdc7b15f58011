package backup

import (
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmdline"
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
}

type listedArchive struct {
	Archive string `json:"archive"`
	// Namespace and Name are those of the server that writes, or wrote, to the archive.
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
	// Error is why the archive cannot be read, or empty.
	Error string `json:"error"`
	// Unusable describes objects that are missing or damaged. It is filled only with --store.
	Unusable  []string         `json:"unusable"`
	Databases []listedDatabase `json:"databases"`
	Named     []backup.Named   `json:"named"`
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

	allWindows []backup.Window
	lastLog    time.Time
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

// databasesOf returns the databases of a timeline, or only those with exactly this name if it is not empty.
func databasesOf(t backup.Timeline, name string) []listedDatabase {
	out := []listedDatabase{}
	for _, d := range t.Databases {
		if name != "" && d.Name != name {
			continue
		}

		out = append(out, listedDatabase{
			Name:             d.Name,
			Family:           d.Family,
			Replica:          d.Replica,
			Bytes:            d.Bytes,
			RawBytes:         d.RawBytes,
			allWindows:       d.Windows,
			lastLog:          d.LastLog,
			Windows:          selectSpans(d.Windows, false),
			Abandoned:        selectSpans(d.Windows, true),
			Holes:            selectSpans(backups.Holes(d.Windows, d.LastLog), false),
			LastFull:         humanize.Instant(d.LastFull),
			LastDifferential: humanize.Instant(d.LastDifferential),
			LastLog:          humanize.Instant(d.LastLog),
			ListedFrom:       humanize.Instant(d.ListedFrom),
		})
	}

	return out
}

// namedBackupsOf returns the named backups, or only those that have a database if that is not empty.
func namedBackupsOf(l backup.Listing, database string) []backup.Named {
	return slices.DeleteFunc(append([]backup.Named{}, l.Named...), func(n backup.Named) bool {
		return database != "" && !slices.Contains(n.Databases, database)
	})
}

func selectSpans(windows []backup.Window, abandoned bool) []span {
	out := []span{}
	for _, w := range windows {
		if w.Abandoned == abandoned {
			out = append(out, span{From: w.From.UTC(), Until: w.Until.UTC()})
		}
	}

	return out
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
