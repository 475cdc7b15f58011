package archive

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

// The objects and folders of an archive.
const (
	infoKey      = "archive.json"
	guideKey     = "RESTORE.txt"
	termsFolder  = "terms/"
	setsFolder   = "catalog/"
	dataFolder   = "data/"
	serverFolder = "server/"
	namedFolder  = "named/"
)

const timeLayout = "20060102T150405.000Z"

var (
	archiveID = regexp.MustCompile(`^[a-z0-9][a-z0-9.-]{0,62}$`)
	setID     = regexp.MustCompile(`^[a-z0-9]{1,32}$`)
)

func randomText(n int) string { return strings.ToLower(rand.Text()[:n]) }

// NewID returns the ID for a new archive of the server with that Kubernetes name.
func NewID(server string) string {
	return strings.TrimRight(server[:min(len(server), 20)], "-.") + "-" + randomText(6)
}

// NewSetID returns the ID for a new set.
func NewSetID() string { return randomText(8) }

// CheckID returns an error if a text does not have the form of an archive's ID.
func CheckID(id string) error {
	if !archiveID.MatchString(id) {
		return fmt.Errorf("expected the name of an archive, such as demo-k3v9x2, got %q", id)
	}

	return nil
}

// Database identifies a database in an archive. One that was dropped and created again has another family.
type Database struct {
	Name   string `json:"name"`
	Family string `json:"family"`
	// Server is set only for a database outside the group: it names the replica that has it.
	Server string `json:"server,omitempty"`
}

// systemDatabases are backed up for manual use. The operator never restores them.
var systemDatabases = []string{"master", "model", "msdb"}

// IsSystem reports whether the database is master, model or msdb.
func (d Database) IsSystem() bool { return slices.Contains(systemDatabases, d.Name) }

// DatabaseOf returns the database of a set.
func DatabaseOf(s chain.Set) Database {
	return Database{Name: s.Database, Family: s.Family, Server: s.Server}
}

// Folder is the name of the database's folders below catalog/ and data/.
func (d Database) Folder() string {
	return namePrefix(d.Name) + shortHash(strings.ToLower(d.Family)+"/"+d.Server, 8)
}

// namePrefix returns the start of the folder names of all databases with a name: a readable part of the name, and a
// hash of the exact name.
func namePrefix(name string) string {
	const maxSlugLength = 16

	var slug []byte
	for _, c := range []byte(name) {
		if 'A' <= c && c <= 'Z' {
			c += 'a' - 'A'
		}

		isLetter := 'a' <= c && c <= 'z'
		isDigit := '0' <= c && c <= '9'
		if len(slug) < maxSlugLength && (isLetter || isDigit) {
			slug = append(slug, c)
		}
	}

	if len(slug) == 0 {
		slug = []byte("db")
	}

	return string(slug) + "-" + shortHash(name, 8) + "-"
}

// familyOf returns the last part of a folder's name, which stays the same when the database is renamed.
func familyOf(folder string) string { return folder[strings.LastIndexByte(folder, '-')+1:] }

func shortHash(text string, digits int) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:])[:digits]
}

// tagOf returns the short hash that stands for a GUID or a run in the names of objects. An empty text has an empty tag.
func tagOf(text string) string {
	if text == "" {
		return ""
	}

	return shortHash(strings.ToLower(text), 12)
}

func formatTime(t time.Time) string { return t.UTC().Format(timeLayout) }

// stemOf returns the start of the names of a set's manifest and files. It includes the epoch, because the header of a
// backup file does not, and a file that gets its manifest later must stay in the term that wrote it.
func stemOf(s *chain.Set) string { return fmt.Sprintf("%s_%s_%d", formatTime(s.End), s.ID, s.Epoch) }

// dataPrefix returns the key of a set's files without the extension. The files of each month share a subfolder. For
// only the start of a stem, the result is a key from which to list.
func dataPrefix(folder, stem string) string {
	month := stem[:min(len(stem), len("200601"))]
	return dataFolder + folder + "/" + month + "/" + stem
}

func fileExtension(kind chain.Kind) string {
	if kind == chain.Log {
		return ".trn"
	}

	return ".bak"
}

// DataKey returns the key for the file of a set, relative to the archive. It depends on the set's
// database, kind, end, ID and epoch.
func DataKey(s chain.Set) string {
	s = normalizeSet(s)
	return dataPrefix(DatabaseOf(s).Folder(), stemOf(&s)) + fileExtension(s.Kind)
}

// normalizeSet returns a set as it is stored: with times in UTC and whole milliseconds, and without a term if the
// database is outside the group.
func normalizeSet(s chain.Set) chain.Set {
	s.FormatVersion = FormatVersion
	for _, t := range []*time.Time{&s.Start, &s.End, &s.Finish, &s.TermSince} {
		*t = t.UTC().Truncate(time.Millisecond)
	}

	if s.Finish.Before(s.End) {
		s.Finish = s.End
	}

	if s.Server != "" {
		s.Epoch = 0
		s.PreviousEpoch = 0
		s.TermSince = time.Time{}
		s.TermStartLSN = chain.LSN{}
		s.TermForced = false
		s.TermFork = ""
	}

	return s
}
