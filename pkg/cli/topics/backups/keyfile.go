package backups

import (
	"errors"
	"fmt"
	"os"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
)

// ReadKeyFile reads the file of --recovery-key-file. Its errors omit the file's name, in case the user has passed the
// key itself in its place.
func ReadKeyFile(file string) (key serverset.Key, _ error) {
	data, err := arguments.ReadSmallFile(file)
	if pathErr, ok := errors.AsType[*os.PathError](err); ok {
		err = pathErr.Err
	} else {
		key, err = serverset.ParseKey(string(data))
	}

	if err != nil {
		return nil, exit.With(exit.Usage, "name the file to which you saved the output of backup key",
			fmt.Errorf("cannot use --recovery-key-file: %w", err))
	}

	return key, nil
}
