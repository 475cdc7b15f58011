package installation

import (
	"context"
	"fmt"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/version"
)

// SkewLevel is how far apart the versions of the plugin and an operator are.
type SkewLevel int

const (
	// Compatible means that the versions are at most one minor version apart, or that one is unknown.
	Compatible SkewLevel = iota
	// MinorVersionsApart means that the versions are more than one minor version apart.
	MinorVersionsApart
	// Incompatible means that the major versions differ.
	Incompatible
)

// Skew is the result of comparing the plugin's version with an operator's.
type Skew struct {
	Level   SkewLevel
	Message string
	Hint    string
}

// skewTimeout limits the version check. It is short because the check runs before every verb that writes.
const skewTimeout = 3 * time.Second

// CompareVersions says whether the versions of a plugin and an operator work together, with a message and a hint if
// they are too far apart. Versions that cannot be parsed count as compatible.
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

	older := "plugin"
	hint := "install the plugin of version " + operator
	if operatorVersion.LessThan(pluginVersion) {
		older = "operator"
		hint = "upgrade the operator: " + upgradeCommand
	}

	minorDistance := int(pluginVersion.Minor()) - int(operatorVersion.Minor())
	switch {
	case pluginVersion.Major() != operatorVersion.Major():
		return Skew{Level: Incompatible, Message: text + ": different major versions", Hint: hint}
	case minorDistance > 1 || minorDistance < -1:
		return Skew{
			Level:   MinorVersionsApart,
			Message: fmt.Sprintf("%s: the %s is more than one minor version behind", text, older),
			Hint:    hint,
		}
	}

	return Skew{Level: Compatible, Message: text, Hint: ""}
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

// RequireRequestAPI returns an Incompatible error if the namespace's operator is too old for version minVersion of the
// request annotation. Only verbs that send a newer kind of request call it, so the others work with an older operator.
// It returns nil if the operator cannot be read.
func RequireRequestAPI(
	ctx context.Context,
	reader client.Reader,
	namespace string,
	program cmdline.Program,
	minVersion int,
) error {
	ctx, cancel := context.WithTimeout(ctx, skewTimeout)
	defer cancel()

	found, err := Find(ctx, reader)
	if err != nil {
		return nil // the operator's answer to the request tells the same
	}

	return requireRequestAPI(found, namespace, program, minVersion)
}

// RequestAPIFor returns the version that an operator needs for all settings of a backup policy, or 0 for any.
func RequestAPIFor(policy *v1alpha1.BackupSpec) int {
	switch effective := policy.Effective(); {
	case policy.Managed() && policy.IfArchiveExists != "", effective.RecoveryKeySecretRef != nil:
		return manifests.RequestAPIRebuild
	case effective.Keep != nil:
		return manifests.RequestAPIKeep
	}

	return 0
}

// requireRequestAPI returns an Incompatible error if an operator that watches the namespace is known to support only
// versions of the request annotation below minVersion.
func requireRequestAPI(operators []Installation, namespace string, program cmdline.Program, minVersion int) error {
	for _, operator := range operators {
		supportKnown := operator.Settings != nil && operator.Settings.RequestAPI != 0
		if operator.Watches(namespace) && supportKnown && operator.Settings.RequestAPI < minVersion {
			return exit.Errorf(exit.Incompatible, "upgrade the operator: "+operator.UpgradeCommand(program),
				"the operator in namespace %s has version %s, which does not support this request",
				operator.Namespace, operator.Version)
		}
	}

	return nil
}

// CheckSkew compares the plugin with the operator that watches the current namespace. It warns on standard error if
// they are more than one minor version apart, and returns an error with exit code 11 if they are incompatible. It
// ignores failed reads, which the verb itself reports.
func CheckSkew(ctx context.Context, f factory.Factory, streams *iostreams.IOStreams) error {
	namespace, _, err := f.Namespace()
	if err != nil {
		return nil //nolint:nilerr // the verb reports this error
	}

	kube, err := f.Client()
	if err != nil {
		return nil //nolint:nilerr // the verb reports this error
	}

	return checkSkew(ctx, kube, namespace, f.Program(), streams)
}

// checkSkew compares the plugin's version with that of each operator that watches the namespace. It returns an error
// for another major version, and prints a warning if they are more than one minor version apart.
func checkSkew(
	ctx context.Context,
	reader client.Reader,
	namespace string,
	program cmdline.Program,
	streams *iostreams.IOStreams,
) error {
	ctx, cancel := context.WithTimeout(ctx, skewTimeout)
	defer cancel()

	found, err := Find(ctx, reader)
	if err != nil {
		return nil // the verb reports missing permissions and network errors
	}

	for _, operator := range found {
		if !operator.Watches(namespace) {
			continue
		}

		switch skew := SkewOf(operator, program); skew.Level {
		case Incompatible:
			return exit.Errorf(exit.Incompatible, skew.Hint,
				"the plugin and operator versions are incompatible: %s (operator in namespace %s)",
				skew.Message, operator.Namespace)
		case MinorVersionsApart:
			fmt.Fprintf(streams.ErrOut, "%s %s; %s\n",
				iostreams.Paint(streams.ColorErr(), iostreams.StyleYellow, streams.Mark(iostreams.MarkWarn)),
				skew.Message, skew.Hint)
		case Compatible:
		}
	}

	return nil
}
