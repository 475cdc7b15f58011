//go:build linux

package sqlservr

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/productkey"
)

// withProductKey makes the product key the value of MSSQL_PID, if there is one. A Secret that has become unusable must
// not keep a server down, so the name of the edition applies then.
func withProductKey(o config.Options, c config.Config) (_ config.Config, problems []string) {
	value, err := os.ReadFile(o.ProductKeyFile)
	if errors.Is(err, fs.ErrNotExist) {
		return c, nil
	}

	key := productkey.Parse(value)
	if key == "" {
		return c, []string{
			fmt.Sprintf("the Secret in spec.productKeySecretRef has no readable product key, "+
				"so SQL Server runs as edition %s without one. "+
				"Correct the Secret, then restart the pod", c.Edition),
		}
	}

	c.Edition = key

	return c, nil
}

// Output returns the file to which sqlservr writes instead of to. If there is a product key, it is a pipe
// that redacts the key:
// SQL Server may quote one that it rejects. Call flush before the process exits.
func Output(o config.Options, to *os.File) (f *os.File, flush func(), err error) {
	if _, err := os.Stat(o.ProductKeyFile); errors.Is(err, fs.ErrNotExist) {
		return to, func() {}, nil
	}

	r, w, err := os.Pipe()
	if err != nil {
		return nil, nil, fmt.Errorf("open a pipe for the output of sqlservr: %w", err)
	}

	copied := make(chan struct{})
	go func() {
		defer close(copied)
		productkey.Copy(to, r)
		_ = r.Close()
	}()

	return w, func() {
		_ = w.Close()
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()

		select {
		case <-copied:
		case <-ctx.Done(): // a child of sqlservr still has the pipe
		}
	}, nil
}
