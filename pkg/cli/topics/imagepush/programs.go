package imagepush

import (
	"context"
	"fmt"
	"os"
	"runtime"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/version"
)

// plugin is the running program.
type plugin struct {
	// system is its operating system, as Go names it.
	system, file string
	source       version.Source
}

func runningPlugin() plugin {
	// On Linux this name leads to the running code, even if a package manager has replaced the file meanwhile.
	return plugin{system: runtime.GOOS, file: "/proc/self/exe", source: version.OwnSource()}
}

// codeFor returns the plugin's own binary if that can start on the architecture. Its errors continue a sentence about
// the plugin.
func (p plugin) codeFor(architecture string) ([]byte, error) {
	if p.system != "linux" {
		return nil, fmt.Errorf("is built for %s", p.system)
	}

	own, err := readProgram(p.file)
	if err == nil && own.architecture != architecture {
		return nil, fmt.Errorf("is built for %s", own.architecture)
	}

	return own.code, err
}

// choosePrograms returns the binary for each architecture. It prefers, in this order, a file that the user has named,
// a build of the named checkout, the plugin itself, and a build of the plugin's module version.
func (p *Pusher) choosePrograms(
	ctx context.Context,
	architectures []string,
	nodeSelector map[string]string,
) (map[string][]byte, error) {
	programs, checkout, err := p.readNamedPrograms(ctx, architectures)
	if err != nil {
		return nil, err
	}

	for _, architecture := range architectures {
		switch {
		case programs[architecture] != nil:
		case checkout != "":
			programs[architecture], err = p.compileCheckout(ctx, checkout, architecture)
		default:
			programs[architecture], err = p.ownProgram(ctx, architecture)
			err = exit.With(exit.Usage, p.missingProgramHint(architecture, architectures, nodeSelector), err)
		}

		if err != nil {
			return nil, err
		}
	}

	return programs, nil
}

// readNamedPrograms returns the binaries in the files that the user has named, and the named checkout or "".
func (p *Pusher) readNamedPrograms(
	ctx context.Context,
	architectures []string,
) (programs map[string][]byte, checkout string, err error) {
	programs = map[string][]byte{}

	for _, file := range p.BuildFrom {
		if file == "" {
			return nil, "", exit.Errorf(exit.Usage, p.namedProgramsHint(architectures), "--build-from is empty")
		}

		info, err := os.Stat(file)
		if err == nil && info.IsDir() {
			if checkout != "" {
				return nil, "", exit.Errorf(exit.Usage, p.WithFlag("build-from", checkout),
					"--build-from names two checkouts")
			}

			checkout = file

			continue
		}

		p.progress.Step("reading %s", file)

		named, err := p.readFittingProgram(file, architectures)
		if err == nil {
			err = named.tryToStart(ctx)
		}

		if err == nil && programs[named.architecture] != nil {
			err = fmt.Errorf("is the second program for %s", named.architecture)
		}

		if err != nil {
			return nil, "", exit.Errorf(exit.Usage, p.namedProgramsHint(architectures), "%s %w", file, err)
		}

		programs[named.architecture] = named.code
	}

	return programs, checkout, nil
}

// readFittingProgram reads a program, and refuses one for other architectures, or of another version than the plugin,
// whose manifests and CRDs are installed with it. Its errors continue a sentence that names the file.
func (p *Pusher) readFittingProgram(file string, architectures []string) (program, error) {
	found, err := readProgram(file)
	switch {
	case err != nil:
		return program{}, err
	case !found.source.Matches(p.plugin.source):
		return program{}, fmt.Errorf("is %s, but this plugin is %s", found.source, p.plugin.source)
	case !slices.Contains(architectures, found.architecture):
		return program{}, fmt.Errorf("is built for %s, but the image is for %s",
			found.architecture, humanize.Names(architectures))
	}

	return found, nil
}

// ownProgram returns the plugin itself if it can start on the architecture, and otherwise compiles its source.
func (p *Pusher) ownProgram(ctx context.Context, architecture string) ([]byte, error) {
	code, whyUnfit := p.plugin.codeFor(architecture)
	if whyUnfit == nil {
		return code, nil
	}

	code, err := p.compileOwnModule(ctx, architecture)
	if err != nil {
		return nil, fmt.Errorf("no program for linux/%s can go into the image: this plugin %w, and %w",
			architecture, whyUnfit, err)
	}

	return code, nil
}

// namedProgramsHint returns the advice for a file that cannot be used.
func (p *Pusher) namedProgramsHint(architectures []string) string {
	var archives []string
	for _, architecture := range architectures {
		archives = append(archives, archiveName(architecture))
	}

	return p.buildFromHint(archives)
}

// buildFromHint returns the advice to build from the plugin's checkout, or else from the files.
func (p *Pusher) buildFromHint(files []string) string {
	return "in the checkout that this plugin was built from, run: " + p.WithFlag("build-from", ".") +
		"\n       or name this version's archive or static binary for Linux: " + p.WithFlag("build-from", files...)
}

// missingProgramHint returns the advice for an architecture that has no program.
func (p *Pusher) missingProgramHint(missing string, architectures []string, nodeSelector map[string]string) string {
	hint := p.buildFromHint(append(slices.Clone(p.BuildFrom), archiveName(missing)))

	isAvoidable := missing != serverArchitecture && len(architectures) > 1 && len(p.Architectures) == 0
	if isAvoidable {
		hint += "\n       or " + p.avoidNodesHint(nodeSelector)
	}

	return hint
}

// archiveName returns the file name of this version's release archive for Linux.
func archiveName(architecture string) string {
	return fmt.Sprintf("kubectl-mssql_%s_linux_%s.tar.gz", version.Get().Version, architecture)
}
