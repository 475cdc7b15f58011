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

// State is what must be on the disk before it is promised to others. Members that only a later release knows are
// preserved (package jsonmerge); those in Authority are dropped with the custom resource.
type State struct {
	// Authority holds the highest epoch and rule number ever seen, and the seal (R4, R22).
	Authority lease.Persisted `json:"authority"`
	// Fenced is the fence request, which also applies while the API server does not respond.
	Fenced *v1alpha1.FencedReplica `json:"fenced,omitempty"`
	// Closed is the annotation that closes the server for a cutover, for the same reason.
	Closed string `json:"closed,omitempty"`
	// Runs counts how often an instance manager has started on this volume.
	Runs int64 `json:"runs"`
	// Server is the build that has opened the volume last.
	Server Program `json:"server,omitzero"`
}

// StateFile stores the State. It is safe for concurrent use.
type StateFile struct {
	mu sync.Mutex
	document
	current State
	// Damaged is the path to which a damaged state file was renamed, or empty.
	Damaged string
}

func replacePrivateFile(path string, b []byte) error { return ReplaceFile(path, b, 0o640) }

// OpenState reads the state of earlier runs. The owner of a database can overwrite the file with BACKUP … TO DISK; a
// damaged file is renamed and proves nothing, and the server still starts.
func OpenState(dir, agUID string) (*StateFile, error) {
	m := &StateFile{document: document{path: filepath.Join(dir, StateFileName), write: replacePrivateFile}}
	b, err := os.ReadFile(m.path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
	case err != nil:
		return nil, fmt.Errorf("read %s: %w", m.path, err)
	default:
		if m.loadText(b, agUID) == nil {
			return m, nil
		}

		m.Damaged = m.path + ".damaged"
		if err := os.Rename(m.path, m.Damaged); err != nil {
			return nil, fmt.Errorf("rename the damaged %s: %w", m.path, err)
		}

		m.current = State{Authority: lease.Persisted{AGUID: agUID, Damaged: true}}

		return m, nil
	}

	m.resetIfForeign(agUID)

	return m, nil
}

// loadText loads the content that earlier runs wrote.
func (m *StateFile) loadText(text []byte, agUID string) error {
	if err := json.Unmarshal(text, &m.current); err != nil {
		return err
	}

	m.text = text
	m.resetIfForeign(agUID)

	return nil
}

// resetIfForeign discards the stored state, except for Runs and Server, if it belongs to another custom resource.
func (m *StateFile) resetIfForeign(agUID string) {
	if m.current.Authority.AGUID != agUID {
		// The resource was recreated under the same name, so the old epochs and fence request no longer apply.
		m.current = State{Authority: lease.Persisted{AGUID: agUID}, Runs: m.current.Runs, Server: m.current.Server}
	}
}

// Get returns a shallow copy of the state.
func (m *StateFile) Get() State {
	m.mu.Lock()
	defer m.mu.Unlock()

	return m.current
}

// Update applies change and returns the new state once it is on the disk. If the write fails, it keeps
// and returns the old state.
func (m *StateFile) Update(change func(*State)) (State, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	next := m.current
	change(&next)

	if err := m.writeJSON(next); err != nil {
		return m.current, err
	}

	m.current = next

	return next, nil
}
