//go:build linux

package volume

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
)

// StateFileName is the file in the state directory that outlives the container.
const StateFileName = "memory.json"

// State is what must be on the disk before it is promised to others. Members that only a later release knows are preserved
// (package jsonmerge); those in Authority are dropped with the custom resource.
type State struct {
	// Authority holds the highest epoch and rule number ever seen, and the seal (R4, R22).
	Authority lease.Persisted `json:"authority"`
	// Fenced is the fence request, which also applies while the API server does not respond.
	Fenced *v1alpha1.FencedReplica `json:"fenced,omitempty"`
	// Runs counts the runs of this volume's manager.
	Runs int64 `json:"runs"`
}

// StateFile stores the State. It is safe for concurrent use.
type StateFile struct {
	mu sync.Mutex
	document
	now State
	// Damaged is where a file went that could not be read.
	Damaged string
}

func replacePrivate(path string, b []byte) error { return ReplaceFile(path, b, 0o600) }

// OpenState reads the state of earlier runs. The owner of a database can overwrite the file with BACKUP … TO DISK; a damaged
// file is renamed and proves nothing, and the server still starts.
func OpenState(dir, agUID string) (*StateFile, error) {
	m := &StateFile{document: document{path: filepath.Join(dir, StateFileName), write: replacePrivate}}
	b, err := os.ReadFile(m.path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
	case err != nil:
		return nil, fmt.Errorf("read %s: %w", m.path, err)
	default:
		if m.recall(b, agUID) == nil {
			return m, nil
		}
		m.Damaged = m.path + ".damaged"
		if err := os.Rename(m.path, m.Damaged); err != nil {
			return nil, fmt.Errorf("rename the damaged %s: %w", m.path, err)
		}
		m.now = State{Authority: lease.Persisted{AGUID: agUID, Damaged: true}}
		return m, nil
	}
	m.belongTo(agUID)
	return m, nil
}

// recall takes over the text of earlier runs.
func (m *StateFile) recall(text []byte, agUID string) error {
	if err := json.Unmarshal(text, &m.now); err != nil {
		return err
	}
	m.text = text
	m.belongTo(agUID)
	return nil
}

// belongTo forgets what was remembered for another custom resource.
func (m *StateFile) belongTo(agUID string) {
	if m.now.Authority.AGUID != agUID {
		// Another custom resource of the same name: its epochs are its own, and the order
		// to stay fenced was of the old one.
		m.now = State{Authority: lease.Persisted{AGUID: agUID}, Runs: m.now.Runs}
	}
}

// Get is a copy.
func (m *StateFile) Get() State {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.now
}

// Update changes the memory; it returns only when the change is on the disk, and
// changes nothing when it cannot be.
func (m *StateFile) Update(change func(*State)) (State, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	next := m.now
	change(&next)
	if err := m.save(next); err != nil {
		return m.now, err
	}
	m.now = next
	return next, nil
}
