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

	"github.com/kubectl-mssql/kubectl-mssql/pkg/jsonmerge"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
)

// ObjectsFileName is the file in the state directory about the group's objects. Release 0.1.0 does not
// know it, and so leaves it alone.
const ObjectsFileName = "objects.json"

// objectsFormat is the version of the file's format.
const objectsFormat = 1

// Objects is what the instance manager stores about the group's databases, logins and jobs.
type Objects struct {
	FormatVersion int `json:"formatVersion"`
	// Suspended are copies that it has suspended for a stop, and not seen resumed.
	Suspended []string `json:"suspended,omitempty"`
	// Databases that were ever in the group.
	Databases ag.DatabaseRecord `json:"databases,omitzero"`
	// Group is the UID of the resource that Logins, Jobs, Messages and Capture are of.
	Group  string            `json:"group,omitempty"`
	Logins objectsync.Record `json:"logins,omitzero"`
	// Jobs of SQL Server Agent, and Messages of sp_addmessage.
	Jobs     objectsync.Record `json:"jobs,omitzero"`
	Messages objectsync.Record `json:"messages,omitzero"`
	// Capture are the jobs of change data capture of the last primary that has told them.
	Capture objectsync.Capture `json:"capture,omitzero"`
	// Grants of the operator that have not reached the status of their login yet.
	Grants objectsync.PendingGrants `json:"grants,omitempty"`
	// Checksum is that of the text that was read; sign writes the present one. Members that no field stands for would
	// make each write look for what a later release has put into the file.
	Checksum string `json:"checksum,omitempty"`
}

// BelongTo clears the logins, jobs and messages if they belong to another resource.
func (r *Objects) BelongTo(uid string) {
	if r.Group != uid {
		r.Group, r.Logins, r.Jobs, r.Messages, r.Capture = uid, objectsync.Record{}, objectsync.Record{}, objectsync.Record{}, objectsync.Capture{}
	}
}

// checksumMember holds the digest of all other members, because the owner of a database can overwrite the file with BACKUP.
const checksumMember = "checksum"

// digest of a document without its checksum, however it is indented.
func digest(text []byte) (sum, told string, err error) {
	var members map[string]json.RawMessage
	if err = json.Unmarshal(text, &members); err != nil {
		return "", "", err
	}
	if raw, ok := members[checksumMember]; ok {
		if err = json.Unmarshal(raw, &told); err != nil {
			return "", "", err
		}
	}
	delete(members, checksumMember)
	plain, err := json.Marshal(members)
	if err != nil {
		return "", "", err
	}
	h := sha256.Sum256(plain)
	return hex.EncodeToString(h[:]), told, nil
}

// sign adds the checksum.
func sign(text []byte) ([]byte, error) {
	sum, _, err := digest(text)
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

// document is a JSON file that keeps the members that only a later release knows.
type document struct {
	path string
	// write makes the text durable.
	write func(path string, b []byte) error
	// text is what the file holds.
	text []byte
	// sign adds to the text what proves that it is whole; nil adds nothing.
	sign func([]byte) ([]byte, error)
}

func (d *document) save(v any) error {
	b, err := jsonmerge.Marshal(d.text, v)
	if err == nil && d.sign != nil {
		b, err = d.sign(b)
	}
	if err != nil {
		return fmt.Errorf("store the names of objects: %w", err)
	}
	var text bytes.Buffer
	if err := json.Indent(&text, b, "", "  "); err != nil {
		return fmt.Errorf("store the names of objects: %w", err)
	}
	text.WriteByte('\n')
	if err := d.write(d.path, text.Bytes()); err != nil {
		return fmt.Errorf("store the names of objects: %w", err)
	}
	d.text = text.Bytes()
	return nil
}

// ObjectsFile stores the Objects. It is safe for concurrent use.
type ObjectsFile struct {
	mu sync.Mutex
	document
	now Objects
}

func newObjects(path string, write func(string, []byte) error) *ObjectsFile {
	return &ObjectsFile{document: document{path: path, write: write, sign: sign}}
}

// OpenObjects reads the file. It renames a damaged one; with an error it returns an empty, usable file.
func OpenObjects(dir string) (*ObjectsFile, error) {
	f := newObjects(filepath.Join(dir, ObjectsFileName), replacePrivate)
	b, err := os.ReadFile(f.path)
	if err != nil {
		if errors.Is(err, fs.ErrNotExist) {
			err = nil
		}
		return f, err
	}
	if err = f.recall(b); err != nil {
		return f, errors.Join(err, os.Rename(f.path, f.path+".damaged"))
	}
	return f, nil
}

// recall takes over the text of earlier runs. One that is damaged holds nothing: what it listed is
// then shown as suspended by a person.
func (f *ObjectsFile) recall(text []byte) error {
	if len(text) == 0 {
		return nil
	}
	sum, told, err := digest(text)
	if err == nil && told != "" && told != sum {
		err = errors.New("its checksum is another one")
	}
	if err == nil {
		err = json.Unmarshal(text, &f.now)
	}
	if err != nil {
		f.now = Objects{}
		return fmt.Errorf("read %s: %w", f.path, err)
	}
	f.text = text
	return nil
}

// Get returns the content. The caller must not change its slices.
func (f *ObjectsFile) Get() Objects {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.now
}

// Update returns only when the change is on the disk, and changes nothing when it cannot be.
func (f *ObjectsFile) Update(change func(*Objects)) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	next := f.now
	next.FormatVersion = objectsFormat
	change(&next)
	if err := f.save(next); err != nil {
		return err
	}
	f.now = next
	return nil
}
