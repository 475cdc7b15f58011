package check

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/installation"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/version"
)

// maxLeaderLeaseAge is the maximum age of a healthy leader Lease. The leader renews it every second, and a standby takes over
// within 11.4 s.
const maxLeaderLeaseAge = 20 * time.Second

// checkCRDs checks that the API server serves the operator's kinds, and that their stored versions are still defined.
func (ch *Checker) checkCRDs(ctx context.Context) []Row {
	s := &section{title: "Custom resource definitions"}
	crds, err := manifests.CRDs()
	if err != nil {
		s.addReadError("definitions", err)
		return s.rows
	}

	same := ch.hasOperatorOfPluginVersion(ctx)
	for _, u := range crds {
		plural, _, _ := strings.Cut(u.GetName(), ".")

		var crd apiextensionsv1.CustomResourceDefinition
		err := ch.Client.Get(ctx, client.ObjectKey{Name: u.GetName()}, &crd)
		switch {
		case apierrors.IsNotFound(err):
			s.addFailure(CodeCRDMissing, plural, "not installed", ch.Self.In("").Install())
		case err != nil:
			s.addReadError(plural, err)
		case same && len(missingFields(u, &crd)) > 0:
			s.addWarning(CodeCRDOutdated, plural,
				"older than the operator; the API server drops "+strings.Join(missingFields(u, &crd), ", "),
				ch.Self.Elsewhere("upgrade")+", or upgrade the installation that owns the CRDs")
		default:
			judgeCRD(s, plural, &crd, ch.Self)
		}
	}

	return s.rows
}

// hasOperatorOfPluginVersion reports whether an operator has the plugin's version. Only then must the
// installed CRDs match the plugin's.
func (ch *Checker) hasOperatorOfPluginVersion(ctx context.Context) bool {
	found, err := installation.Find(ctx, ch.Client)

	return err == nil &&
		slices.ContainsFunc(found, func(i installation.Installation) bool { return i.Version == version.Get().Version })
}

// missingFields returns the fields of the plugin's CRD that the installed CRD lacks.
func missingFields(own *unstructured.Unstructured, crd *apiextensionsv1.CustomResourceDefinition) []string {
	served, err := runtime.DefaultUnstructuredConverter.ToUnstructured(crd)
	if err != nil || !manifests.Established(crd) {
		return nil
	}

	v := v1alpha1.GroupVersion.Version

	schema := manifests.SchemaOf(&unstructured.Unstructured{Object: served}, v)
	if schema == nil {
		return nil
	}

	return manifests.MissingFields(manifests.SchemaOf(own, v), schema)
}

func judgeCRD(s *section, plural string, crd *apiextensionsv1.CustomResourceDefinition, self cmdline.Program) {
	if !manifests.Established(crd) {
		why := "the API server does not serve it"
		for _, c := range crd.Status.Conditions {
			if c.Status != apiextensionsv1.ConditionTrue && c.Message != "" {
				why += ": " + c.Message
			}
		}

		s.addFailure(CodeCRDMissing, plural, why, self.Kubectl("describe crd %s", crd.Name))

		return
	}

	var defined, deprecated []string
	for _, v := range crd.Spec.Versions {
		defined = append(defined, v.Name)
		if v.Deprecated {
			deprecated = append(deprecated, v.Name)
		}
	}

	if lost := Lost(crd.Status.StoredVersions, defined); len(lost) > 0 {
		s.addFailure(CodeStoredVersion, plural,
			"stored as "+strings.Join(lost, ", ")+", a version that the CRD no longer has",
			"rewrite all objects before the next upgrade")

		return
	}

	text := "served, stored as " + strings.Join(crd.Status.StoredVersions, ", ")
	if len(deprecated) > 0 {
		text += "; deprecated: " + strings.Join(deprecated, ", ")
	}

	s.addOK(plural, text)
}

// checkOperators checks every installation that is found.
func (ch *Checker) checkOperators(ctx context.Context, server Server) []Row {
	found, err := installation.Find(ctx, ch.Client)
	if err != nil {
		s := &section{title: "Operator"}
		s.addReadError("operators", err)

		return s.rows
	}

	if len(found) == 0 {
		s := &section{title: "Operator"}
		s.addFailure(CodeNotInstalled, "operator", "not installed", ch.Self.In("").Install())

		return s.rows
	}

	var rows []Row
	for _, i := range found {
		rows = append(rows, ch.checkOperator(ctx, server, i, found)...)
	}

	return rows
}

func (ch *Checker) checkOperator(
	ctx context.Context,
	server Server,
	i installation.Installation,
	all []installation.Installation,
) []Row {
	s := &section{title: "Operator in " + i.Namespace}
	switch v := installation.SkewOf(i, ch.Self); {
	case v.Level == installation.Incompatible:
		s.addFailure(CodeSkew, "version", v.Message, v.Hint)
	case v.Level == installation.Apart:
		s.addWarning(CodeSkew, "version", v.Message, v.Hint)
	case v.Message == "":
		s.addOK("version", "image "+i.Image+": its tag is not a version that can be compared")
	default:
		s.addOK("version", v.Message)
	}

	for _, other := range all {
		if both := i.Overlaps(other.WatchNamespaces()); other.Namespace != i.Namespace && both != "" {
			s.addFailure(CodeOtherOperator, "other operator",
				fmt.Sprintf("the operator in namespace %s also watches %s", other.Namespace, both),
				"uninstall one of them, or use different --watch-namespaces")
		}
	}

	if i.Owner != nil {
		s.addOK("managed by", i.Owner.String()+": "+i.Owner.Upgrade)
	} else if i.Settings == nil {
		s.addWarning(CodeNoSettings, "settings", "unknown: "+i.SettingsError,
			i.UpgradeCommand(ch.Self)+" with the options that you want")
	}

	ch.checkControllers(ctx, s, i)
	ch.checkLeader(ctx, s, server, i.Namespace)
	ch.checkRoles(ctx, s, i)

	return s.rows
}

func (ch *Checker) checkControllers(ctx context.Context, s *section, i installation.Installation) {
	ready, wanted := i.Replicas()
	text := fmt.Sprintf("%d of %d ready", ready, wanted)
	// The earlier controllers stay ready while their successors cannot start.
	if st := i.Deployment.Status; st.UpdatedReplicas > 0 && st.UpdatedReplicas < st.Replicas {
		text += ", but their rollout has not finished"
	} else if ready == wanted && wanted > 0 {
		s.addOK("controllers", text)
		return
	}

	var pods corev1.PodList
	if err := ch.Client.List(ctx, &pods, client.InNamespace(i.Namespace), client.MatchingLabels{
		manifests.LabelPart: manifests.LabelPartValue,
	}); err == nil {
		for _, p := range pods.Items {
			if why := installation.PodWaits(&p); why != "" {
				text += "; " + p.Name + ": " + why
			}
		}
	}

	hint := ch.Self.Kubectl("-n %s describe pods", i.Namespace)
	if ready > 0 {
		s.addWarning(CodeNotReady, "controllers", text, hint)
		return
	}

	s.addFailure(CodeNotReady, "controllers", text, hint)
}

// checkLeader checks who holds the leader Lease and whether it was renewed recently, by the API server's clock.
func (ch *Checker) checkLeader(ctx context.Context, s *section, server Server, namespace string) {
	var l coordinationv1.Lease

	err := ch.Client.Get(ctx, client.ObjectKey{Namespace: namespace, Name: manifests.Name}, &l)
	switch {
	case apierrors.IsNotFound(err):
		s.addFailure(CodeLeaderLock, "leader", "the leader Lease "+manifests.Name+" does not exist",
			"see the logs of the controllers")

		return
	case err != nil:
		s.addReadError("leader", err)
		return
	}

	if l.Spec.HolderIdentity == nil || *l.Spec.HolderIdentity == "" {
		s.addFailure(CodeLeaderLock, "leader", "there is no leader: the leader Lease has no holder",
			"see the logs of the controllers")

		return
	}

	if written, ok := cluster.LastWritten(l.ManagedFields); ok && !server.Date.IsZero() {
		if age := server.Date.Sub(written); age > maxLeaderLeaseAge {
			s.addFailure(CodeLeaderLock, "leader",
				fmt.Sprintf("%s has not renewed the leader Lease for %s", *l.Spec.HolderIdentity, humanize.Age(age)),
				"see the logs of the controllers")

			return
		}
	}

	s.addOK("leader", *l.Spec.HolderIdentity)
}

// checkRoles checks that every role of the installation grants what this version renders.
func (ch *Checker) checkRoles(ctx context.Context, s *section, i installation.Installation) {
	o := manifests.Default()
	o.Namespace, o.WatchNamespaces = i.Namespace, i.WatchNamespaces()

	objects, err := manifests.Render(o)
	if err != nil {
		s.addReadError("roles", err)
		return
	}

	checked := 0
	var missing []string
	for _, u := range objects {
		var want, have rbacv1.ClusterRole

		switch u.GetKind() {
		case "ClusterRole", "Role": // both have the same rules field
		default:
			continue
		}

		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, &want); err != nil {
			s.addReadError("roles", err)
			return
		}

		live := u.DeepCopy()
		err := ch.Client.Get(ctx, client.ObjectKeyFromObject(u), live)
		if apierrors.IsNotFound(err) {
			missing = append(missing, manifests.Describe(u)+" does not exist")
			continue
		}

		if err != nil {
			s.addReadError("roles", err)
			return
		}

		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(live.Object, &have); err != nil {
			s.addReadError("roles", err)
			return
		}

		checked++

		for _, gap := range missingPermissions(want.Rules, have.Rules) {
			missing = append(missing, manifests.Describe(u)+" lacks "+gap)
		}
	}

	if len(missing) > 0 {
		s.addFailure(CodeOperatorRules, "roles", strings.Join(missing, "; "),
			i.UpgradeCommand(ch.Self)+" as a cluster administrator")

		return
	}

	s.addOK("roles", fmt.Sprintf("%d roles have all rules that this version needs", checked))
}

// missingPermissions lists verbs and resources that the wanted rules grant and the present ones do not.
func missingPermissions(want, have []rbacv1.PolicyRule) []string {
	covers := func(list []string, v string) bool { return slices.Contains(list, v) || slices.Contains(list, "*") }
	var out []string
	for _, w := range want {
		for _, g := range w.APIGroups {
			for _, r := range w.Resources {
				for _, v := range w.Verbs {
					if !slices.ContainsFunc(have, func(h rbacv1.PolicyRule) bool {
						return len(h.ResourceNames) == 0 &&
							covers(h.APIGroups, g) &&
							covers(h.Resources, r) &&
							covers(h.Verbs, v)
					}) {
						name := v + " " + r
						if g != "" {
							name += "." + g
						}

						out = append(out, name)
					}
				}
			}
		}
	}

	return out
}
