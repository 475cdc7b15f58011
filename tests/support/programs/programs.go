// Package programs builds the project's own programs for tests.
package programs

import (
	"context"
	"fmt"
	"os"
	"os/exec"
)

const module = "github.com/kubectl-mssql/kubectl-mssql/"

// Build writes the program of a package, such as cmd/kubectl-mssql, to a file. It has the flags of `make build`, so
// that it finds the compiled packages in the build cache. The working directory must be in the project.
func Build(ctx context.Context, pkg, file string) error {
	cmd := exec.CommandContext(ctx, "go", "build", "-trimpath", "-buildvcs=false", "-gcflags="+module+"pkg/c...=-l",
		"-ldflags=-s -w -funcalign=4", "-o", file, module+pkg)
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0")
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("build %s: %w\n%s", pkg, err, out)
	}

	return nil
}
