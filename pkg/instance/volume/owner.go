//go:build linux

package volume

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// OwnerFileName is the file in the state directory that stores the Ownership. It is a file of its own, because the
// instance managers of earlier releases leave it alone, and because it must outlive the custom resource.
const OwnerFileName = "owner.json"

// Ownership says whose SQL Server is on a data volume.
type Ownership struct {
	Owner ag.VolumeOwner `json:"owner"`
	// TakenFrom is the earlier owner of a volume that was taken over, and TakenInTerm the term of its data then.
	TakenFrom   ag.VolumeOwner `json:"takenFrom,omitzero"`
	TakenInTerm ag.Term        `json:"takenInTerm,omitzero"`
	// ToRecover lists the databases that were in the stored group. It is written before a takeover drops that group,
	// because afterwards nothing tells them from databases that someone is restoring. After the takeover, it lists
	// those that have not opened yet.
	ToRecover []string `json:"toRecover,omitempty"`
}

// ReadOwnership returns what the volume says about its owner. found is false if the file is missing or damaged. A
// damaged file must not keep a server from starting, because any database owner can overwrite it with BACKUP.
func ReadOwnership(options config.Options) (ownership Ownership, found bool, err error) {
	text, err := os.ReadFile(filepath.Join(options.StateDir(), OwnerFileName))
	if errors.Is(err, fs.ErrNotExist) {
		return Ownership{}, false, nil
	}

	if err != nil {
		return Ownership{}, false, err
	}

	if isIntact := json.Unmarshal(text, &ownership) == nil && ownership.Owner.Replica != ""; !isIntact {
		return Ownership{}, false, nil
	}

	return ownership, true, nil
}

// WriteOwnership returns when the ownership is on the disk.
func WriteOwnership(options config.Options, ownership Ownership) error {
	file := document{path: filepath.Join(options.StateDir(), OwnerFileName), write: replacePrivateFile}
	return file.writeJSON(ownership)
}
