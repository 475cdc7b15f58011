package installation

import (
	"fmt"
	"os"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Line formats the result for one object: "deployment/kubectl-mssql-controller configured".
func Line(object *unstructured.Unstructured, result string) string {
	name := strings.ToLower(object.GetKind()) + "/" + object.GetName()
	if object.GetNamespace() != "" {
		name += " -n " + object.GetNamespace()
	}

	return name + " " + result + "\n"
}

// Explain adds what to do next to the usual errors of the API server. A conflict names every
// other owner with its fields.
func Explain(err error) error {
	switch {
	case err == nil:
		return nil
	case apierrors.IsConflict(err):
		owners := DescribeOtherOwners(err)
		if owners == "" {
			return exit.With(exit.Conflict, "another tool owns these fields; --force-conflicts takes them over", err)
		}

		what, _, _ := strings.Cut(err.Error(), ": ")

		return exit.Errorf(exit.Conflict, "change it with that tool, or take the fields over with --force-conflicts",
			"%s: these fields have other owners: %s", what, owners)
	case apierrors.IsForbidden(err):
		return exit.With(exit.Forbidden, "this needs the permissions of a cluster administrator", err)
	}

	return err
}

// DescribeOtherOwners lists who owns the fields that made a server-side apply conflict: "helm (spec.replicas), alice
// (data.x)".
func DescribeOtherOwners(err error) string {
	var managers []string
	fields := map[string][]string{}
	for _, conflict := range manifests.Conflicts(err) {
		if fields[conflict.Manager] == nil {
			managers = append(managers, conflict.Manager)
		}

		fields[conflict.Manager] = append(fields[conflict.Manager], conflict.Field)
	}

	texts := make([]string, 0, len(managers))
	for _, manager := range managers {
		list := humanize.First(fields[manager], 5)
		texts = append(texts, manager+" ("+strings.Join(list, ", ")+")")
	}

	return strings.Join(texts, ", ")
}

// RefuseForeign refuses changes of an installation that another tool manages.
func RefuseForeign(installed *Installation) error {
	if installed == nil || installed.Owner == nil {
		return nil
	}

	return exit.Errorf(exit.Refused, installed.Owner.Upgrade+"; or take it over with --force-conflicts",
		"the operator in namespace %s is managed by %s", installed.Namespace, installed.Owner)
}

// RefuseDowngrade returns an error if newVersion is older than the installed operator. An older operator does not know
// the fields that a newer one has stored, and its CRDs would drop them. Versions that cannot be parsed, such as custom
// tags, are allowed.
func RefuseDowngrade(installed *Installation, newVersion string) error {
	if installed == nil || !isOlder(newVersion, installed.Version) {
		return nil
	}

	hint := "use a plugin of version " + installed.Version + " or newer; the only way back is to restore backups " +
		"elsewhere"
	if installed.hasEarlierPods() {
		hint += ", unless no pod of that version has started: kubectl rollout undo deployment " + manifests.Name +
			" -n " + installed.Namespace
	}

	return exit.Errorf(exit.Refused, hint,
		"cannot downgrade the operator from version %s to %s", installed.Version, newVersion)
}

// isOlder reports whether the first version is older than the second. It is false if either cannot be parsed.
func isOlder(version, than string) bool {
	a, errA := ParseVersion(version)
	b, errB := ParseVersion(than)

	return errA == nil && errB == nil && a.LessThan(b)
}

// Record saves the manifests as YAML in a file that only the user can read. It does nothing if path is empty.
func Record(path string, objects []*unstructured.Unstructured) error {
	if path == "" {
		return nil
	}

	text, err := manifests.YAML(objects)
	if err != nil {
		return err
	}

	if err := os.WriteFile(path, text, 0o600); err != nil {
		return fmt.Errorf("record the manifests: %w", err)
	}

	return nil
}

// RequireMonitoringKinds refuses options for the Prometheus operator in a cluster that does not
// know its kinds, before anything is applied.
func RequireMonitoringKinds(kube client.Client, options manifests.Options) error {
	if !options.Monitoring {
		return nil
	}

	for _, gvk := range manifests.MonitoringKinds() {
		_, err := kube.RESTMapper().RESTMapping(gvk.GroupKind(), gvk.Version)
		switch {
		case meta.IsNoMatchError(err):
			return exit.Errorf(exit.Refused, "install the Prometheus operator first, or use --monitoring=false",
				"the cluster has no kind %s of %s", gvk.Kind, gvk.Group)
		case err != nil:
			return fmt.Errorf("find the kind %s: %w", gvk.Kind, err)
		}
	}

	return nil
}
