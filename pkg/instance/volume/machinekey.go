//go:build linux

package volume

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// MachineKeyPath returns where SQL Server keeps the key that opens its service master key, and that of a
// contained group.
func MachineKeyPath(o config.Options, c config.Config) string {
	for key, path := range c.MSSQLConf {
		if strings.EqualFold(key, "filelocation.machinekeyfile") {
			return path
		}
	}

	return filepath.Join(o.DataDir, "secrets", "machine-key")
}

func readGroupMachineKey(o config.Options) ([]byte, error) {
	return os.ReadFile(filepath.Join(o.MachineKeyDir, v1alpha1.MachineKeyEntry))
}

// InstallMachineKey gives a volume without a machine key that of its contained group. Call it before each start,
// because SQL Server otherwise generates one. It never replaces a key: the server's own keys depend on it.
func InstallMachineKey(o config.Options, c config.Config) error {
	if !c.Contained {
		return nil
	}

	path := MachineKeyPath(o, c)
	if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) {
		return nil // SQL Server reports a key that it cannot read
	}

	key, err := readGroupMachineKey(o)
	if err != nil || len(key) == 0 {
		return exit.Errorf(exit.Config,
			"a replica of a contained group does not start without the machine key in Secret %s: %s",
			v1alpha1.MachineKeySecretName(c.Name), advice.For(c.Namespace, c.Name).Status())
	}

	if err = os.MkdirAll(filepath.Dir(path), 0o770); err == nil {
		err = ReplaceFile(path, key, 0o600)
	}

	if err != nil {
		return exit.Errorf(exit.Volume, "install the machine key: %w", ExplainAccess(path, err))
	}

	return nil
}

// OtherMachineKey returns a sentence if the volume is known to have another machine key than its
// contained group, and otherwise "".
func OtherMachineKey(o config.Options, c config.Config, replica string) string {
	if !c.Contained {
		return ""
	}

	wanted, noSecret := readGroupMachineKey(o)
	has, noKey := os.ReadFile(MachineKeyPath(o, c))
	if noSecret != nil || noKey != nil || bytes.Equal(has, wanted) {
		return ""
	}

	return fmt.Sprintf("the volume of %s has another machine key than Secret %s, and the operator replaces neither. "+
		"If the Secret has the group's key, "+
		"rebuild this replica: %s. Otherwise put the key of a working replica into the Secret",
		replica, v1alpha1.MachineKeySecretName(c.Name), advice.For(c.Namespace, c.Name).Reinit(replica))
}
