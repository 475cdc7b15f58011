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

// withProductKey replaces the edition with the product key, if there is one, so that the key becomes the value of
// MSSQL_PID. A Secret that has become unusable must not keep a server down, so the name of the edition applies then.
func withProductKey(options config.Options, cfg config.Config) (_ config.Config, problems []string) {
	content, err := os.ReadFile(options.ProductKeyFile)
	if errors.Is(err, fs.ErrNotExist) {
		return cfg, nil
	}

	key := productkey.Parse(content) // After any other error, the content is empty and has no key.
	if key == "" {
		return cfg, []string{
			fmt.Sprintf("the Secret in spec.productKeySecretRef has no readable product key, "+
				"so SQL Server runs as edition %s without one. "+
				"Correct the Secret, then restart the pod", cfg.Edition),
		}
	}

	cfg.Edition = key

	return cfg, nil
}

// flushTimeout limits the wait for the rest of sqlservr's output.
const flushTimeout = time.Second

// Output returns the file that sqlservr must write to, so that its output reaches destination. If there is a product
// key, the file is a pipe that redacts the key, because SQL Server may quote a key that it rejects. Call flush before
// the instance manager exits.
func Output(options config.Options, destination *os.File) (output *os.File, flush func(), err error) {
	if _, err := os.Stat(options.ProductKeyFile); errors.Is(err, fs.ErrNotExist) {
		return destination, func() {}, nil
	}

	readEnd, writeEnd, err := os.Pipe()
	if err != nil {
		return nil, nil, fmt.Errorf("open a pipe for the output of sqlservr: %w", err)
	}

	copied := make(chan struct{})
	go func() {
		defer close(copied)

		productkey.Copy(destination, readEnd)
		_ = readEnd.Close()
	}()

	flush = func() {
		_ = writeEnd.Close()

		ctx, cancel := context.WithTimeout(context.Background(), flushTimeout)
		defer cancel()

		select {
		case <-copied:
		case <-ctx.Done(): // A child of sqlservr still has the pipe open.
		}
	}

	return writeEnd, flush, nil
}
