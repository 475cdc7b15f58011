package gitops

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// NameOwners returns a copy of the steps in which each one says so if Argo CD, Flux or Helm would undo its command.
// The objects are those of one namespace that the commands may change: a server, its databases and its logins.
func NameOwners(steps []advice.Step, objects ...client.Object) []advice.Step {
	steps = slices.Clone(steps)

	for _, object := range objects {
		owner := OwnerOf(object)
		if owner == nil {
			continue
		}

		for i, step := range steps {
			if note := owner.describeUndo(effectOf(step.Command, object), object); note != "" {
				steps[i].Owner = note
			}
		}
	}

	return steps
}

// commandEffect is what a command does to an object, as far as it matters to the object's owner.
type commandEffect int

const (
	noEffect commandEffect = iota
	changesSpec
	// setsMetadata sets an annotation or a label with kubectl's own field manager.
	setsMetadata
	deletesObject
)

// describeUndo returns what this tool does to the effect of a command, and how to keep it. It is "" if the effect
// stays.
func (o *Owner) describeUndo(effect commandEffect, object client.Object) string {
	manages := fmt.Sprintf("%s manages %s", o, object.GetName())
	exemption := o.findFluxExemption(object)
	removesFieldsOfKubectl := o.Kind == Kustomization && exemption == "" &&
		!hasAnnotationOrLabel(object, fluxKustomize+"ssa", "Merge")

	switch {
	case effect == changesSpec && exemption != "":
		return manages + ": it keeps this change only while the object has " + exemption +
			". Make the same change in Git"
	case effect == changesSpec:
		return manages + ": " + o.describeRevert(object) + ". Make the same change in " + o.manifestSource()
	case effect == setsMetadata && removesFieldsOfKubectl:
		return manages + ": its next reconciliation removes what kubectl sets. " +
			"Add --field-manager=mssql-plugin to the command, or make the same change in Git"
	case effect == deletesObject:
		return manages + ", and can create it again. Remove it from " + o.manifestSource()
	}

	return ""
}

// effectOf reads from the arguments of a command line of kubectl or the plugin what it does to an object.
func effectOf(command string, object client.Object) commandEffect {
	words := advice.Words(command)

	switch {
	case len(words) < 3:
		return noEffect
	case words[1] == "mssql":
		return effectOfPlugin(words[2:], object)
	case words[0] == "kubectl":
		return effectOfKubectl(words[1:], object)
	}

	return effectOfPlugin(words[1:], object) // The plugin was called by the name of its executable.
}

// effectOfKubectl reads arguments of the form VERB KIND NAME, followed by any others.
func effectOfKubectl(args []string, object client.Object) commandEffect {
	if len(args) < 3 || !slices.Contains(kindNames(object), args[1]) || args[2] != object.GetName() {
		return noEffect
	}

	verb, rest := args[0], args[3:]
	setsValue := slices.ContainsFunc(rest, func(arg string) bool { // KEY=VALUE sets one, and KEY- removes it.
		return strings.Contains(arg, "=") && !strings.HasPrefix(arg, "-")
	})

	switch {
	case (verb == "patch" || verb == "edit") && !slices.Contains(rest, "--subresource"):
		return changesSpec
	case (verb == "annotate" || verb == "label") && setsValue:
		return setsMetadata
	case verb == "delete":
		return deletesObject
	}

	return noEffect
}

// kindNames returns what kubectl calls the kind of an object.
func kindNames(object client.Object) []string {
	switch object.(type) {
	case *v1alpha1.SQLServerAvailabilityGroup:
		return []string{"sqlag", "sqlserveravailabilitygroup"}
	case *v1alpha1.SQLServerInstance:
		return []string{"sqli", "sqlserverinstance"}
	case *v1alpha1.SQLServerDatabase:
		return []string{"sqldb", "sqlserverdatabase"}
	case *v1alpha1.SQLServerLogin:
		return []string{"sqllogin", "sqlserverlogin"}
	}

	return nil
}

// effectOfPlugin reads arguments of the form VERB NAME, followed by any others. The plugin's annotations stay, because
// it has a field manager of its own.
func effectOfPlugin(args []string, object client.Object) commandEffect {
	group, isGroup := object.(*v1alpha1.SQLServerAvailabilityGroup)
	if _, isInstance := object.(*v1alpha1.SQLServerInstance); !isGroup && !isInstance {
		return noEffect
	}

	beginsWith := func(verb ...string) bool {
		start := append(verb, object.GetName())
		return len(args) >= len(start) && slices.Equal(args[:len(start)], start)
	}

	// With the number that the spec has, scale only confirms a removal.
	keepsReplicas := isGroup && beginsWith("scale") && len(args) > 3 &&
		args[2] == "--replicas" && args[3] == strconv.Itoa(len(group.Spec.Replicas))

	if keepsReplicas {
		return noEffect
	}

	declaresSource := beginsWith("database", "import") && slices.Contains(args, "--source-url")
	if beginsWith("scale") || beginsWith("resize") || beginsWith("patch") || beginsWith("backup", "configure") ||
		declaresSource {
		return changesSpec
	}

	return noEffect
}
