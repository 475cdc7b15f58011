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

// MachineKeyPath returns the path of the machine key, with which SQL Server opens its own service master key and that
// of a contained group.
func MachineKeyPath(options config.Options, cfg config.Config) string {
	for key, path := range cfg.MSSQLConf {
		if strings.EqualFold(key, "filelocation.machinekeyfile") {
			return path
		}
	}

	return filepath.Join(options.DataDir, "secrets", "machine-key")
}

// readGroupMachineKey reads the machine key of the contained group from its mounted Secret.
func readGroupMachineKey(options config.Options) ([]byte, error) {
	return os.ReadFile(filepath.Join(options.MachineKeyDir, v1alpha1.MachineKeyEntry))
}

// InstallMachineKey copies the machine key of a contained group to a volume that has none. It must be called before
// each start, because SQL Server otherwise generates its own. It never replaces a key, because the server's other keys
// depend on it.
func InstallMachineKey(options config.Options, cfg config.Config) error {
	if !cfg.Contained {
		return nil
	}

	path := MachineKeyPath(options, cfg)
	if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) {
		return nil // SQL Server reports a key that it cannot read
	}

	key, err := readGroupMachineKey(options)
	if err != nil || len(key) == 0 {
		return exit.Errorf(exit.Config,
			"a replica of a contained group does not start without the machine key in Secret %s: %s",
			v1alpha1.MachineKeySecretName(cfg.Name), advice.For(cfg.Namespace, cfg.Name).Status())
	}

	err = os.MkdirAll(filepath.Dir(path), 0o770)
	if err == nil {
		err = ReplaceFile(path, key, 0o600)
	}

	if err != nil {
		return exit.Errorf(exit.Volume, "install the machine key: %w", ExplainAccess(path, err))
	}

	return nil
}

// DescribeMachineKeyMismatch returns a message for the user if the volume has another machine key than its contained
// group. It returns "" if the keys are equal, or if either cannot be read.
func DescribeMachineKeyMismatch(options config.Options, cfg config.Config, replica string) string {
	if !cfg.Contained {
		return ""
	}

	groupKey, groupErr := readGroupMachineKey(options)
	volumeKey, volumeErr := os.ReadFile(MachineKeyPath(options, cfg))
	if groupErr != nil || volumeErr != nil || bytes.Equal(volumeKey, groupKey) {
		return ""
	}

	return fmt.Sprintf("the volume of %s has another machine key than Secret %s, and the operator replaces neither. "+
		"If the Secret has the group's key, "+
		"rebuild this replica: %s. Otherwise put the key of a working replica into the Secret",
		replica, v1alpha1.MachineKeySecretName(cfg.Name), advice.For(cfg.Namespace, cfg.Name).Reinit(replica))
}
