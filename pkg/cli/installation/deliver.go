package installation

import (
	"fmt"
	"os"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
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

// DescribeOtherOwners lists the other owners of a conflict: "helm (spec.replicas), alice (data.x)".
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
func RefuseForeign(present *Installation) error {
	if present == nil || present.Owner == nil {
		return nil
	}

	return exit.Errorf(exit.Refused, present.Owner.Upgrade+"; or take it over with --force-conflicts",
		"the operator in namespace %s is managed by %s", present.Namespace, present.Owner)
}

// RefuseDowngrade refuses a downgrade: the older operator does not know what the newer one has stored, and
// its CRDs drop it.
// Any upgrade is allowed, because every version reads what earlier ones have stored. Versions that cannot be parsed,
// such as custom tags, are allowed too. To downgrade deliberately, the user uninstalls first.
func RefuseDowngrade(present *Installation, to string, program cmdline.Program) error {
	if present == nil || !isOlder(to, present.Version) {
		return nil
	}

	return exit.Errorf(exit.Refused,
		fmt.Sprintf("use a plugin of version %s or newer; to go back on purpose, run %s first: "+
			"SQL Server keeps running, without automatic failover", present.Version, program.Command("uninstall")),
		"cannot downgrade the operator from version %s to %s", present.Version, to)
}

func isOlder(version, than string) bool {
	a, errA := Parse(version)
	b, errB := Parse(than)

	return errA == nil && errB == nil && a.LessThan(b)
}

// Record writes the manifests that are applied to a file that only the user can read.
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
