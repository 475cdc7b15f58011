package installation

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/version"
)

// SkewLevel is how far apart the versions of the plugin and an operator are.
type SkewLevel int

const (
	// SameRelease means that the versions differ at most in their patch number, or that one is unknown.
	SameRelease SkewLevel = iota
	// OneReleaseApart means that one version is of the minor release after the other.
	OneReleaseApart
	// FurtherApart means any greater distance.
	FurtherApart
)

// Skew is the result of comparing the plugin's version with an operator's.
type Skew struct {
	Level   SkewLevel
	Message string
	Hint    string
}

// skewTimeout limits the version check. It is short because the check runs before every verb that writes.
const skewTimeout = 3 * time.Second

// CompareVersions says how far apart the versions of a plugin and an operator are, with a hint if their releases
// differ. Versions that cannot be parsed count as the same release.
func CompareVersions(plugin, operator, upgradeCommand string) Skew {
	pluginVersion, err := ParseVersion(plugin)
	if err != nil {
		return Skew{}
	}

	operatorVersion, err := ParseVersion(operator)
	if err != nil {
		return Skew{}
	}

	text := fmt.Sprintf("plugin %s, operator %s", plugin, operator)

	hint := "install the plugin of version " + operator
	if operatorVersion.LessThan(pluginVersion) {
		hint = "use the plugin of version " + operator + ", or upgrade the operator: " + upgradeCommand
	}

	switch minorDistance := int(pluginVersion.Minor()) - int(operatorVersion.Minor()); {
	case pluginVersion.Major() != operatorVersion.Major(), minorDistance > 1, minorDistance < -1:
		return Skew{Level: FurtherApart, Message: text + ": more than one minor release apart", Hint: hint}
	case minorDistance != 0:
		return Skew{Level: OneReleaseApart, Message: text + ": one minor release apart", Hint: hint}
	}

	return Skew{Level: SameRelease, Message: text}
}

// SkewOf compares this plugin with one operator.
func SkewOf(operator Installation, program cmdline.Program) Skew {
	return CompareVersions(version.Get().Version, operator.Version, operator.UpgradeCommand(program))
}

// UpgradeCommand is the command that upgrades this operator.
func (i Installation) UpgradeCommand(program cmdline.Program) string {
	program.Namespace = ""
	if i.Namespace != manifests.Default().Namespace {
		program.Namespace = i.Namespace
	}

	return program.Command("upgrade")
}

// CheckSkew refuses a verb if the plugin and the operator of the current namespace are further apart than the verb
// tolerates. A version that cannot be read refuses nothing, and neither does one whose pods may never run.
func CheckSkew(ctx context.Context, f factory.Factory, verb string, tolerated SkewLevel) error {
	if tolerated == FurtherApart {
		return nil
	}

	for _, operator := range findOperatorsOfNamespace(ctx, f) {
		if skew := SkewOf(operator, f.Program()); skew.Level > tolerated && !operator.hasEarlierPods() {
			return exit.Errorf(exit.Incompatible, skew.Hint,
				"cannot run %s with the operator in namespace %s (%s)", verb, operator.Namespace, skew.Message)
		}
	}

	return nil
}

// findOperatorsOfNamespace returns none after an error. The verb reports one that matters, and a user who may not see
// the operator can still manage servers.
func findOperatorsOfNamespace(ctx context.Context, f factory.Factory) []Installation {
	namespace, _, err := f.Namespace()
	if err != nil {
		return nil
	}

	kube, err := f.Client()
	if err != nil {
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, skewTimeout)
	defer cancel()

	found, err := Find(ctx, kube)
	if err != nil {
		return nil
	}

	return slices.DeleteFunc(found, func(operator Installation) bool { return !operator.Watches(namespace) })
}
