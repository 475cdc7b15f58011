package gitops

import (
	"cmp"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Tool is a program that applies manifests.
type Tool string

// The tools that are recognized.
const (
	ArgoCD Tool = "Argo CD"
	Flux   Tool = "Flux"
	Helm   Tool = "Helm"
)

// The kinds of Owner.
const (
	Application   = "Application"
	Kustomization = "Kustomization"
	HelmRelease   = "HelmRelease"
	Release       = "release"
)

const (
	argoTracking  = "argocd.argoproj.io/tracking-id"
	fluxKustomize = "kustomize.toolkit.fluxcd.io/"
	fluxHelm      = "helm.toolkit.fluxcd.io/"
)

// Owner is the tool that manages an object.
type Owner struct {
	Tool Tool
	// Kind, Namespace and Name are those of the tool's own object. The last two are empty if the metadata
	// does not tell.
	Kind, Namespace, Name string
}

// Object names the tool's own object, or is empty.
func (o *Owner) Object() string {
	switch {
	case o.Name == "":
		return ""
	case o.Namespace == "":
		return o.Kind + " " + o.Name
	}

	return o.Kind + " " + o.Namespace + "/" + o.Name
}

// String names the tool and its object.
func (o *Owner) String() string {
	if o.Name == "" {
		return string(o.Tool)
	}

	return string(o.Tool) + " (" + o.Object() + ")"
}

// OwnerOf returns the tool that manages an object, or nil. It trusts labels and annotations first, and
// then field managers.
func OwnerOf(o metav1.Object) *Owner {
	marked := MarkedOwner(o)
	// Argo CD ignores a tracking ID that was copied from another object.
	if id := o.GetAnnotations()[argoTracking]; marked != nil &&
		marked.Tool == ArgoCD &&
		id != "" &&
		!strings.HasSuffix(id, ":"+o.GetNamespace()+"/"+o.GetName()) &&
		strings.Count(id, "/") > 1 {
		marked = helmOwner(o)
	}

	if marked != nil && marked.Tool != Helm {
		return marked
	}

	// Argo CD before 3.0 tracks by a label that most charts set too, and it renders charts with Helm's label.
	switch {
	case hasFieldManager(o, "argocd-controller", "argocd-application-controller"):
		return argoApplication(o.GetLabels()["app.kubernetes.io/instance"])
	case hasFieldManager(o, "helm-controller"):
		return &Owner{Tool: Flux, Kind: HelmRelease}
	case hasFieldManager(o, "kustomize-controller"):
		return &Owner{Tool: Flux, Kind: Kustomization}
	case marked == nil && hasFieldManager(o, "helm"):
		return &Owner{Tool: Helm, Kind: Release}
	}

	return marked
}

// MarkedOwner is OwnerOf by labels and annotations alone. Flux and Argo CD take precedence over Helm,
// because they install charts.
func MarkedOwner(o metav1.Object) *Owner {
	labels := o.GetLabels()
	app, _, _ := strings.Cut(o.GetAnnotations()[argoTracking], ":")
	switch app = cmp.Or(app, labels["argocd.argoproj.io/instance"]); {
	case labels[fluxHelm+"name"] != "":
		return &Owner{
			Tool:      Flux,
			Kind:      HelmRelease,
			Namespace: labels[fluxHelm+"namespace"],
			Name:      labels[fluxHelm+"name"],
		}
	case labels[fluxKustomize+"name"] != "":
		return &Owner{
			Tool:      Flux,
			Kind:      Kustomization,
			Namespace: labels[fluxKustomize+"namespace"],
			Name:      labels[fluxKustomize+"name"],
		}
	case app != "":
		return argoApplication(app)
	}

	return helmOwner(o)
}

// argoApplication reads Argo CD's name for an Application, which is NAMESPACE_NAME for one outside Argo
// CD's own namespace.
func argoApplication(instance string) *Owner {
	if namespace, name, ok := strings.Cut(instance, "_"); ok {
		return &Owner{Tool: ArgoCD, Kind: Application, Namespace: namespace, Name: name}
	}

	return &Owner{Tool: ArgoCD, Kind: Application, Name: instance}
}

func helmOwner(o metav1.Object) *Owner {
	release := o.GetAnnotations()["meta.helm.sh/release-name"]
	if release == "" && o.GetLabels()["app.kubernetes.io/managed-by"] != "Helm" {
		return nil
	}

	return &Owner{
		Tool:      Helm,
		Kind:      Release,
		Namespace: o.GetAnnotations()["meta.helm.sh/release-namespace"],
		Name:      release,
	}
}

func hasFieldManager(o metav1.Object, managers ...string) bool {
	return slices.ContainsFunc(o.GetManagedFields(), func(f metav1.ManagedFieldsEntry) bool {
		return f.Subresource == "" && slices.Contains(managers, f.Manager)
	})
}

// findExemption returns the annotation or label that keeps Flux from applying an object again, or "".
func (o *Owner) findExemption(object metav1.Object) string {
	if o.Kind != Kustomization {
		return ""
	}

	for _, x := range [][2]string{{"reconcile", "disabled"}, {"ssa", "Ignore"}, {"ssa", "IfNotPresent"}} {
		if key := fluxKustomize + x[0]; hasAnnotationOrLabel(object, key, x[1]) {
			return key + "=" + x[1]
		}
	}

	return ""
}

// hasAnnotationOrLabel reports whether an object has an annotation or a label; Flux accepts both.
func hasAnnotationOrLabel(object metav1.Object, key, value string) bool {
	return strings.EqualFold(object.GetAnnotations()[key], value) || strings.EqualFold(object.GetLabels()[key], value)
}

// describeRevert says what the tool does when a value of its manifest was changed in the cluster.
func (o *Owner) describeRevert(object metav1.Object) string {
	switch o.Kind {
	case Application:
		return "its next sync sets the values from Git again, within seconds if selfHeal is on"
	case Kustomization:
		return "its next reconciliation sets the values from Git again"
	case HelmRelease:
		if hasAnnotationOrLabel(object, fluxHelm+"driftDetection", "disabled") {
			return "drift detection skips it, but an upgrade can set the chart's values again"
		}

		return "with driftDetection enabled, its next reconciliation sets the chart's values again; " +
			"otherwise an upgrade can"
	}

	return "with Helm 4, the next upgrade fails with a conflict if the chart has other values; " +
		"Helm 3 sets the chart's values when they change"
}

// manifestSource is where the tool's manifests are edited.
func (o *Owner) manifestSource() string {
	if o.Kind == Release || o.Kind == HelmRelease {
		return "the chart or its values"
	}

	return "Git"
}
