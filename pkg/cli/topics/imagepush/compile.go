package imagepush

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/version"
)

const (
	downloadTimeout = 5 * time.Minute
	// compileTimeout includes the download of all dependencies.
	compileTimeout = 45 * time.Minute
	// maxGoMessage is how much of Go's error is shown.
	maxGoMessage = 1000
)

var errNoGo = errors.New("Go is not in PATH") //nolint:staticcheck // Go is a name.

// compileCheckout builds the program from a checkout that the user has named.
func (p *Pusher) compileCheckout(ctx context.Context, dir, architecture string) ([]byte, error) {
	hint := p.namedProgramsHint([]string{architecture})

	if _, err := os.Stat(filepath.Join(dir, "cmd", "kubectl-mssql")); err != nil {
		return nil, exit.Errorf(exit.Usage, hint, "%s is a folder, but not a checkout of kubectl-mssql", dir)
	}

	code, err := p.compile(ctx, dir, architecture)
	if err != nil {
		return nil, exit.Errorf(exit.Usage, hint, "cannot build the checkout %s: %w", dir, err)
	}

	return code, nil
}

// compileOwnModule downloads the module version that the plugin was built from, and builds it. After go install, the
// module is already in Go's cache.
func (p *Pusher) compileOwnModule(ctx context.Context, architecture string) ([]byte, error) {
	moduleVersion := p.plugin.source.ModuleVersion
	if moduleVersion == "" {
		return nil, errors.New("it comes from a checkout that Go cannot download")
	}

	p.progress.Step("getting the source of this plugin, %s", moduleVersion)
	downloadCtx, cancel := context.WithTimeout(ctx, downloadTimeout)
	defer cancel()

	// In the folder of another module, Go would change that module's go.sum.
	dir, err := os.MkdirTemp("", "kubectl-mssql-")
	if err != nil {
		return nil, err
	}

	defer func() { _ = os.RemoveAll(dir) }()

	out, err := runGo(downloadCtx, dir, nil, "mod", "download", "-json", version.Module+"@"+moduleVersion)

	var module struct{ Dir, Error string }

	switch parseErr := json.Unmarshal(out, &module); {
	case module.Error != "":
		return nil, fmt.Errorf("its source cannot be downloaded: %s", shortenGoMessage(module.Error))
	case err != nil || parseErr != nil:
		return nil, cmp.Or(err, parseErr)
	}

	// The module cache may lie in a repository of the user, whose commit is not that of the source.
	return p.compile(ctx, module.Dir, architecture, "-buildvcs=false")
}

// compile builds a static Linux binary from the source in dir, and checks it as it would a file of the user.
func (p *Pusher) compile(ctx context.Context, dir, architecture string, flags ...string) ([]byte, error) {
	p.progress.Step("compiling for linux/%s; the first time takes some minutes", architecture)
	ctx, cancel := context.WithTimeout(ctx, compileTimeout)
	defer cancel()

	outDir, err := os.MkdirTemp("", "kubectl-mssql-")
	if err != nil {
		return nil, err
	}

	defer func() { _ = os.RemoveAll(outDir) }()

	binary := filepath.Join(outDir, "kubectl-mssql")
	ldflags := fmt.Sprintf("-s -w -funcalign=4 %s -X %s/pkg/manifests.Repository=%s",
		version.LinkerFlags(), version.Module, manifests.Repository)
	// The user's own settings may ask for instructions that the nodes' processors lack.
	env := []string{"CGO_ENABLED=0", "GOOS=linux", "GOARCH=" + architecture, "GOAMD64=v1", "GOARM64=v8.0"}
	// An interrupted Go does not remove its work folder.
	env = append(env, "GOTMPDIR="+outDir)

	// As in a release, nothing is inlined in pkg/cli and pkg/controller, which makes the program smaller.
	gcflags := version.Module + "/pkg/c...=-l"

	args := append([]string{
		"build", "-trimpath", "-buildmode=exe", "-gcflags", gcflags, "-ldflags", ldflags, "-o", binary,
	}, flags...)
	if _, err := runGo(ctx, dir, env, append(args, "./cmd/kubectl-mssql")...); err != nil {
		return nil, err
	}

	built, err := p.readFittingProgram(binary, []string{architecture})
	if err != nil {
		return nil, fmt.Errorf("the compiled program %w", err)
	}

	return built.code, nil
}

// runGo runs Go in a folder, and returns its standard output, also after a failure.
func runGo(ctx context.Context, dir string, env []string, args ...string) ([]byte, error) {
	var stderr bytes.Buffer

	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Dir = dir
	cmd.Env = append(append(cmd.Environ(), "GOWORK=off"), env...)
	cmd.Stderr = &stderr
	cmd.WaitDelay = time.Second // A program that Go has started, such as git, can outlive it.

	out, err := cmd.Output()
	switch {
	case errors.Is(err, exec.ErrNotFound):
		return nil, errNoGo
	case ctx.Err() != nil:
		return nil, fmt.Errorf("go %s has not ended in time: %w", args[0], ctx.Err())
	case err != nil:
		return out, fmt.Errorf("go %s failed: %s", args[0], shortenGoMessage(cmp.Or(stderr.String(), err.Error())))
	}

	return out, nil
}

// shortenGoMessage returns an error of Go on one line, without the list of downloads that precedes it.
func shortenGoMessage(text string) string {
	var kept []string
	for line := range strings.Lines(text) {
		if !strings.HasPrefix(line, "go: downloading ") {
			kept = append(kept, line)
		}
	}

	return humanize.Shorten(oneLine(strings.Join(kept, "")), maxGoMessage)
}
