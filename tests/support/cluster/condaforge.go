package cluster

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// These are the newest releases that conda-forge has.
const (
	condaForgeEtcd    = "v3.4.16"
	condaForgeCoreDNS = "v1.8.4"
)

// condaForgeTimeout ends a micromamba that hangs, so that the next origin gets its turn.
const condaForgeTimeout = 15 * time.Minute

// fromCondaForge installs programs with micromamba. packageOf maps each program to the package that has it.
func (b binaries) fromCondaForge(name, version string, packageOf map[string]string) origin {
	o := origin{title: "conda-forge", dir: b.binDir(name, version)}
	if !haveFile("micromamba") {
		o.unavailable = "micromamba is not installed"
	}

	o.fetch = func(ctx context.Context, scratch string, programs []string) error {
		var packages []string
		for _, program := range programs {
			packages = append(packages, packageOf[program]+"="+strings.TrimPrefix(version, "v"))
		}

		slices.Sort(packages)

		prefix := filepath.Join(scratch, "conda-forge")
		if err := installPackages(ctx, prefix, slices.Compact(packages)); err != nil {
			return err
		}

		// The other programs of these packages are kept too, so that no package is installed twice.
		for program := range packageOf {
			err := os.Rename(filepath.Join(prefix, "bin", program), filepath.Join(o.dir, program))
			if err != nil && !errors.Is(err, fs.ErrNotExist) {
				return err
			}
		}

		return nil
	}

	return o
}

// installPackages leaves out what the packages depend on, because their programs are linked statically.
func installPackages(ctx context.Context, prefix string, packages []string) error {
	ctx, cancel := context.WithTimeout(ctx, condaForgeTimeout)
	defer cancel()

	args := []string{
		"create", "--yes", "--quiet", "--prefix", prefix, "--override-channels", "--channel", "conda-forge",
		"--no-deps",
	}

	out, err := exec.CommandContext(ctx, "micromamba", append(args, packages...)...).CombinedOutput()
	if err != nil {
		return fmt.Errorf("micromamba: %w: %s", err, strings.TrimSpace(tail(out, 1000)))
	}

	return nil
}
