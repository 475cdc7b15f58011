package installation

import (
	"context"
	"fmt"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/version"
)

// SkewLevel of a difference.
type SkewLevel int

const (
	// Fits: at most one minor version apart, or a version is not known.
	Fits SkewLevel = iota
	// Apart: more than one minor version.
	Apart
	// Incompatible: different major versions, or requests that the operator cannot read.
	Incompatible
)

// Skew is the comparison in one word and one sentence.
type Skew struct {
	Level   SkewLevel
	Message string
	Hint    string
}

// skewTimeout with a look before every write: it must not be what makes the verb slow.
const skewTimeout = 3 * time.Second

// CompareVersions a plugin with an operator. Versions that cannot be parsed count as compatible.
// requestAPI is the version of requests that the operator supports; 0 if it does not report one. upgrade is the command
// that upgrades the operator.
func CompareVersions(plugin, operator string, requestAPI int, upgrade string) Skew {
	if requestAPI != 0 && requestAPI < manifests.RequestAPI {
		return Skew{Incompatible,
			fmt.Sprintf("the operator supports version %d of the request annotation, and this plugin writes version %d", requestAPI, manifests.RequestAPI),
			"upgrade the operator, or use the plugin of its version"}
	}
	p, err := Parse(plugin)
	if err != nil {
		return Skew{}
	}
	o, err := Parse(operator)
	if err != nil {
		return Skew{}
	}
	text := fmt.Sprintf("plugin %s, operator %s", plugin, operator)
	older, hint := "plugin", "install the plugin of version "+operator
	if o.LessThan(p) {
		older, hint = "operator", "upgrade the operator: "+upgrade
	}
	apart := int(p.Minor()) - int(o.Minor())
	switch {
	case p.Major() != o.Major():
		return Skew{Incompatible, text + ": different major versions", hint}
	case apart > 1 || apart < -1:
		return Skew{Apart, fmt.Sprintf("%s: the %s is more than one minor version behind", text, older), hint}
	}
	return Skew{Fits, text, ""}
}

// SkewOf compares this plugin with one operator.
func SkewOf(i Installation, program cmdline.Program) Skew {
	api := 0
	if i.Settings != nil {
		api = i.Settings.RequestAPI
	}
	program.Namespace = ""
	if i.Namespace != manifests.Default().Namespace {
		program.Namespace = i.Namespace
	}
	return CompareVersions(version.Get().Version, i.Version, api, program.Command("upgrade"))
}

// CheckSkew finds the operator of the namespace that a writing verb is about. It warns
// on standard error when the versions are more than one minor apart, and refuses with
// exit code 11 if they are incompatible. What it cannot read is no reason to refuse: the
// verb itself reports what it lacks.
func CheckSkew(ctx context.Context, f factory.Factory, s *iostreams.IOStreams) error {
	ns, _, err := f.Namespace()
	if err != nil {
		return nil //nolint:nilerr // the verb itself tells of it
	}
	c, err := f.Client()
	if err != nil {
		return nil //nolint:nilerr // the verb itself tells of it
	}
	return checkSkew(ctx, c, ns, f.Program(), s)
}

func checkSkew(ctx context.Context, c client.Reader, namespace string, program cmdline.Program, s *iostreams.IOStreams) error {
	ctx, cancel := context.WithTimeout(ctx, skewTimeout)
	defer cancel()
	found, err := Find(ctx, c)
	if err != nil {
		return nil // rights or network are the verb's business
	}
	for _, i := range found {
		if !i.Watches(namespace) {
			continue
		}
		switch v := SkewOf(i, program); v.Level {
		case Incompatible:
			return exit.Errorf(exit.Incompatible, v.Hint, "the plugin and operator versions are incompatible: %s (operator in namespace %s)", v.Message, i.Namespace)
		case Apart:
			fmt.Fprintf(s.ErrOut, "%s %s; %s\n", iostreams.Paint(s.ColorErr(), iostreams.StyleYellow, s.Mark(iostreams.MarkWarn)), v.Message, v.Hint)
		case Fits:
		}
	}
	return nil
}
