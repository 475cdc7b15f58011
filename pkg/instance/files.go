//go:build linux

package instance

import (
	"fmt"
	"log/slog"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/exit"
)

// volumeFiles are the files that an instance manager keeps on the data volume.
type volumeFiles struct {
	state   *memory
	objects *objectsFile
	login   *loginFile
}

// recallFiles returns files that are not on a disk, for the simulation. texts holds what earlier runs have written,
// by file name, and write must make a text durable before it returns.
func recallFiles(texts map[string][]byte, write func(name string, text []byte) error, agUID string) (volumeFiles, error) {
	mem := &memory{document: document{path: memoryName, write: write}}
	known := newObjects(objectsName, write)
	if err := known.recall(texts[objectsName]); err != nil {
		return volumeFiles{}, err
	}
	if text := texts[memoryName]; len(text) > 0 {
		if err := mem.recall(text, agUID); err != nil {
			return volumeFiles{}, fmt.Errorf("read the data of earlier runs: %w", err)
		}
	} else {
		mem.belongTo(agUID)
	}
	return volumeFiles{state: mem, objects: known, login: &loginFile{document: document{path: loginName, write: write}}}, nil
}

// openFiles reads the files in the state directory. Only the state file is essential: if another one cannot be read,
// that is logged and the file starts empty.
func openFiles(dir, agUID string, log *slog.Logger) (volumeFiles, error) {
	mem, err := openMemory(dir, agUID)
	if err != nil {
		return volumeFiles{}, &exit.Error{Code: exit.Volume, Err: err}
	}
	known, err := openObjects(dir)
	if err != nil {
		log.Warn("Databases that an earlier run suspended are no longer known", "err", err.Error())
	}
	own, err := openLogin(dir)
	if err != nil {
		log.Warn("Password of the manager's own login could not be read: sa creates the login again", "err", err.Error())
	}
	return volumeFiles{state: mem, objects: known, login: own}, nil
}
