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
	originKey    = "origin.json"
	guideKey     = "RESTORE.txt"
	termsFolder  = "terms/"
	setsFolder   = "catalog/"
	dataFolder   = "data/"
	serverFolder = "server/"
	namedFolder  = "named/"
	damageFolder = "damaged/"
)

const timeLayout = "20060102T150405.000Z"

var (
	archiveIDPattern = regexp.MustCompile(`^[a-z0-9][a-z0-9.-]{0,62}$`)
	setIDPattern     = regexp.MustCompile(`^[a-z0-9]{1,32}$`)
)

func randomText(n int) string { return strings.ToLower(rand.Text()[:n]) }

// NewID returns the ID for a new archive of the server with that Kubernetes name.
func NewID(server string) string { return IDPrefix(server) + randomText(6) }

// IDPrefix returns how the ID of each archive of the server with that Kubernetes name begins.
func IDPrefix(server string) string {
	return strings.TrimRight(server[:min(len(server), 20)], "-.") + "-"
}

// NewSetID returns the ID for a new set.
func NewSetID() string { return randomText(8) }

// CheckID returns an error if a text does not have the form of an archive's ID.
func CheckID(id string) error {
	if !archiveIDPattern.MatchString(id) {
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

// HoldsServerSecrets reports whether the database is master or msdb, which have the password hashes and the jobs.
func (d Database) HoldsServerSecrets() bool { return d.Name == "master" || d.Name == "msdb" }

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
	for _, char := range []byte(name) {
		if 'A' <= char && char <= 'Z' {
			char += 'a' - 'A'
		}

		isLetter := 'a' <= char && char <= 'z'
		isDigit := '0' <= char && char <= '9'
		if len(slug) < maxSlugLength && (isLetter || isDigit) {
			slug = append(slug, char)
		}
	}

	if len(slug) == 0 {
		slug = []byte("db")
	}

	return string(slug) + "-" + shortHash(name, 8) + "-"
}

// familyOf returns the last part of a folder's name, which is a hash of the database's family and server. It stays the
// same when the database is renamed.
func familyOf(folder string) string { return folder[strings.LastIndexByte(folder, '-')+1:] }

func shortHash(text string, digits int) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:])[:digits]
}

// hashTagOf returns the short hash that stands for a GUID or a run in the names of objects. An empty text
// has an empty tag.
func hashTagOf(text string) string {
	if text == "" {
		return ""
	}

	return shortHash(strings.ToLower(text), 12)
}

func formatTime(t time.Time) string { return t.UTC().Format(timeLayout) }

// stemOf returns END_ID_EPOCH, with which the names of a set's manifest and files begin. The epoch is part of it
// because the header of a backup file lacks it. A file that gets its manifest later must stay in the term that wrote
// it.
func stemOf(set *chain.Set) string {
	return fmt.Sprintf("%s_%s_%d", formatTime(set.End), set.ID, set.Epoch)
}

// dataPrefix returns the key of a set's files without the extension: data/FOLDER/MONTH/STEM. The stem is the start of
// the file's name, and begins with a time. A caller can pass only that time, to get a key from which to list.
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
func DataKey(set chain.Set) string {
	set = normalizeSet(set)
	return dataPrefix(DatabaseOf(set).Folder(), stemOf(&set)) + fileExtension(set.Kind)
}

// normalizeSet returns a set as it is stored: with times in UTC and whole milliseconds, and without a term if the
// database is outside the group.
func normalizeSet(set chain.Set) chain.Set {
	set.FormatVersion = FormatVersion
	for _, timestamp := range []*time.Time{&set.Start, &set.End, &set.Finish, &set.TermSince} {
		*timestamp = timestamp.UTC().Truncate(time.Millisecond)
	}

	if set.Finish.Before(set.End) {
		set.Finish = set.End
	}

	if set.Server != "" {
		set.Epoch = 0
		set.PreviousEpoch = 0
		set.TermSince = time.Time{}
		set.TermStartLSN = chain.LSN{}
		set.TermForced = false
		set.TermFork = ""
	}

	return set
}
