//go:build linux

package volume

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"sync"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
)

// ObjectsFileName is the file in the state directory that stores Objects.
const ObjectsFileName = "objects.json"

// objectsFormat is the version of the file's format.
const objectsFormat = 1

// Objects is what the instance manager stores about the group's databases, logins and jobs.
type Objects struct {
	FormatVersion int `json:"formatVersion"`
	// Suspended lists the databases that a stop may have suspended, and that the instance manager has not yet seen
	// resumed.
	Suspended []string `json:"suspended,omitempty"`
	// Databases records the databases that have ever been in the group.
	Databases ag.DatabaseRecord `json:"databases,omitzero"`
	// Group is the UID of the resource that Logins, Jobs, Messages and Capture belong to.
	Group  string            `json:"group,omitempty"`
	Logins objectsync.Record `json:"logins,omitzero"`
	// Jobs records the SQL Server Agent jobs, and Messages the messages added with sp_addmessage.
	Jobs     objectsync.Record `json:"jobs,omitzero"`
	Messages objectsync.Record `json:"messages,omitzero"`
	// Capture holds the change data capture jobs, as a primary last reported them.
	Capture objectsync.Capture `json:"capture,omitzero"`
	// Grants holds the operator's grants that the status of their login does not show yet.
	Grants objectsync.PendingGrants `json:"grants,omitempty"`
	// Restores has the restores that this server has begun. They belong to the volume, whichever resource uses it.
	Restores RestoreNotes `json:"restores,omitempty"`
	// Rebuilds are the databases of the group that come from the backup store. Seeding waits while there are any.
	Rebuilds []ag.WantedCopy `json:"rebuilds,omitempty"`
	// Replacements has the replacements of databases that this server has begun.
	Replacements []ReplaceNote `json:"replacements,omitempty"`
	// Certificates are the thumbprints of the certificates in master that have protected a database or a backup.
	Certificates []string `json:"certificates,omitempty"`
	// Checksum is the checksum that was read from the file; addChecksum computes the new one.
	Checksum string `json:"checksum,omitempty"`
}

// SetOwner records which resource the stored logins, jobs and messages belong to. If they were another resource's, as
// when a volume is reused, it clears them. It keeps the jobs that wait for a promotion, because nothing else tells them
// from those that a person has disabled.
func (o *Objects) SetOwner(uid string) {
	if o.Group != uid {
		o.Group = uid
		o.Logins = objectsync.Record{}
		o.Jobs = objectsync.Record{JobsToEnable: o.Jobs.JobsToEnable, WasSecondary: o.Jobs.WasSecondary}
		o.Messages = objectsync.Record{}
		o.Capture = objectsync.Capture{}
	}
}

// checksumMember is the JSON member that holds the checksum of all other members. The file needs a checksum because the
// owner of a database can overwrite it with BACKUP.
const checksumMember = "checksum"

// computeChecksum returns two checksums of a JSON document, for the caller to compare. sum is the SHA-256 of the
// document without its member "checksum", regardless of indentation. stored is the value of that member, or "".
func computeChecksum(text []byte) (sum, stored string, err error) {
	var members map[string]json.RawMessage
	if err = json.Unmarshal(text, &members); err != nil {
		return "", "", err
	}

	if raw, ok := members[checksumMember]; ok {
		if err = json.Unmarshal(raw, &stored); err != nil {
			return "", "", err
		}
	}

	delete(members, checksumMember)

	plain, err := json.Marshal(members)
	if err != nil {
		return "", "", err
	}

	h := sha256.Sum256(plain)

	return hex.EncodeToString(h[:]), stored, nil
}

// addChecksum returns the JSON document with its checksum member set.
func addChecksum(text []byte) ([]byte, error) {
	sum, _, err := computeChecksum(text)
	if err != nil {
		return nil, err
	}

	var members map[string]json.RawMessage
	if err = json.Unmarshal(text, &members); err != nil {
		return nil, err
	}

	members[checksumMember] = json.RawMessage(strconv.Quote(sum))

	return json.Marshal(members)
}

// document is a JSON file on the volume.
type document struct {
	path string
	// write makes the text durable.
	write func(path string, b []byte) error
	// addChecksum adds a checksum to the text. It is nil for a file without one.
	addChecksum func([]byte) ([]byte, error)
}

// writeJSON writes value to the file durably, as indented JSON.
func (d *document) writeJSON(value any) error {
	compact, err := json.Marshal(value)
	if err == nil && d.addChecksum != nil {
		compact, err = d.addChecksum(compact)
	}

	if err != nil {
		return fmt.Errorf("write %s: %w", d.path, err)
	}

	var text bytes.Buffer
	if err := json.Indent(&text, compact, "", "  "); err != nil {
		return fmt.Errorf("write %s: %w", d.path, err)
	}

	text.WriteByte('\n')

	if err := d.write(d.path, text.Bytes()); err != nil {
		return fmt.Errorf("write %s: %w", d.path, err)
	}

	return nil
}

// ObjectsFile stores the Objects. It is safe for concurrent use.
type ObjectsFile struct {
	mu sync.Mutex
	document
	current Objects
}

func newObjectsFile(path string, write func(string, []byte) error) *ObjectsFile {
	return &ObjectsFile{document: document{path: path, write: write, addChecksum: addChecksum}}
}

// OpenObjects reads the file in which the instance manager keeps its records of databases, logins and jobs. A damaged
// file is renamed. Even with an error, it returns a usable ObjectsFile, which is then empty.
func OpenObjects(dir string) (*ObjectsFile, error) {
	file := newObjectsFile(filepath.Join(dir, ObjectsFileName), replacePrivateFile)
	text, err := os.ReadFile(file.path)
	if err != nil {
		if errors.Is(err, fs.ErrNotExist) {
			err = nil
		}

		return file, err
	}

	if err = file.loadText(text); err != nil {
		return file, errors.Join(err, os.Rename(file.path, file.path+".damaged"))
	}

	return file, nil
}

// loadText loads the content that earlier runs wrote. If the text is damaged, it returns an error and leaves the
// content empty. Databases that the instance manager had suspended then appear as suspended by a user.
func (f *ObjectsFile) loadText(text []byte) error {
	if len(text) == 0 {
		return nil
	}

	sum, stored, err := computeChecksum(text)
	if err == nil && stored != "" && stored != sum {
		err = errors.New("its checksum is another one")
	}

	if err == nil {
		err = json.Unmarshal(text, &f.current)
	}

	if err != nil {
		f.current = Objects{}
		return fmt.Errorf("read %s: %w", f.path, err)
	}

	return nil
}

// Get returns the content. The caller must not change its slices.
func (f *ObjectsFile) Get() Objects {
	f.mu.Lock()
	defer f.mu.Unlock()

	return f.current
}

// Update applies change and returns when the result is on the disk. If the write fails, Get keeps
// returning the old content.
func (f *ObjectsFile) Update(change func(*Objects)) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	next := f.current
	next.FormatVersion = objectsFormat
	change(&next)

	if err := f.writeJSON(next); err != nil {
		return err
	}

	f.current = next

	return nil
}
