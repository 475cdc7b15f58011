//go:build linux

package volume

import (
	"fmt"
	"log/slog"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/exit"
)

// Files are the files that an instance manager keeps on the data volume.
type Files struct {
	State   *StateFile
	Objects *ObjectsFile
	Login   *LoginFile
}

// OpenInMemory returns files that are not on a disk, for the simulation. texts holds what earlier runs have written, by
// file name, and write must make a text durable before it returns.
func OpenInMemory(texts map[string][]byte, write func(name string, text []byte) error, agUID string) (Files, error) {
	objects := newObjectsFile(ObjectsFileName, write)
	if err := objects.loadText(texts[ObjectsFileName]); err != nil {
		return Files{}, err
	}

	state := &StateFile{document: document{path: StateFileName, write: write}}
	if text := texts[StateFileName]; len(text) > 0 {
		if err := state.loadText(text, agUID); err != nil {
			return Files{}, fmt.Errorf("read the data of earlier runs: %w", err)
		}
	} else {
		state.resetUnlessOwnedBy(agUID)
	}

	return Files{
		State:   state,
		Objects: objects,
		Login:   &LoginFile{document: document{path: LoginFileName, write: write}},
	}, nil
}

// Open reads the files in the state directory. Only the state file is essential: if another one cannot be read,
// that is logged and the file starts empty.
func Open(dir, agUID string, log *slog.Logger) (Files, error) {
	state, err := OpenState(dir, agUID)
	if err != nil {
		return Files{}, &exit.Error{Code: exit.Volume, Err: err}
	}

	objects, err := OpenObjects(dir)
	if err != nil {
		log.Warn("Databases that an earlier run suspended are no longer known", "err", err.Error())
	}

	login, err := OpenLogin(dir)
	if err != nil {
		log.Warn("Password of the manager's own login could not be read: sa creates the login again",
			"err", err.Error())
	}

	return Files{State: state, Objects: objects, Login: login}, nil
}
