// Package installation finds and describes the operators in a cluster, compares their versions with the plugin's, and
// holds the steps that install, upgrade and uninstall share.
package installation

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	utilversion "k8s.io/apimachinery/pkg/util/version"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
)

// Installation is one operator.
type Installation struct {
	Namespace  string
	Deployment appsv1.Deployment
	// Settings holds the options of the last install. If it is nil, SettingsError says why.
	Settings      *manifests.Settings
	SettingsError string
	Image         string
	// Version comes from the image's tag or, failing that, from the settings if they name this image. It
	// is empty if neither has one.
	Version string
	Owner   *Owner
}

// Find lists the operators of the cluster, sorted by namespace. If the user may not list Deployments in all namespaces,
// it searches only the default namespace of the operator.
func Find(ctx context.Context, c client.Reader) ([]Installation, error) {
	var list appsv1.DeploymentList
	err := c.List(ctx, &list, client.MatchingLabels{manifests.LabelPart: manifests.LabelPartValue})
	if apierrors.IsForbidden(err) {
		var d appsv1.Deployment
		if one := c.Get(ctx, client.ObjectKey{
			Namespace: manifests.DefaultNamespace,
			Name:      manifests.Name,
		}, &d); one == nil {
			list.Items = []appsv1.Deployment{d}
			err = nil
		}
	}

	if err != nil {
		return nil, fmt.Errorf("find operators: %w", err)
	}

	out := make([]Installation, 0, len(list.Items))
	for _, d := range list.Items {
		if d.Name == manifests.Name {
			out = append(out, readInstallation(ctx, c, d))
		}
	}

	slices.SortFunc(out, func(a, b Installation) int { return cmp.Compare(a.Namespace, b.Namespace) })

	return out, nil
}

// Get finds the operator of one namespace, or nil.
func Get(ctx context.Context, c client.Reader, namespace string) (*Installation, error) {
	var d appsv1.Deployment

	err := c.Get(ctx, client.ObjectKey{Namespace: namespace, Name: manifests.Name}, &d)
	if apierrors.IsNotFound(err) {
		return nil, nil
	}

	if err != nil {
		return nil, fmt.Errorf("find the operator in namespace %s: %w", namespace, err)
	}

	i := readInstallation(ctx, c, d)

	return &i, nil
}

func readInstallation(ctx context.Context, c client.Reader, d appsv1.Deployment) Installation {
	i := Installation{Namespace: d.Namespace, Deployment: d, Owner: OwnerOf(&d)}
	if cs := d.Spec.Template.Spec.Containers; len(cs) > 0 {
		i.Image = cs[0].Image
	}

	var cm corev1.ConfigMap
	err := c.Get(ctx, client.ObjectKey{Namespace: d.Namespace, Name: manifests.SettingsName}, &cm)
	if err == nil {
		var s manifests.Settings
		if s, err = manifests.ReadSettings(&cm); err == nil {
			i.Settings = &s
		}
	}

	switch {
	case apierrors.IsNotFound(err):
		i.SettingsError = "it was installed without the install verb, or by a version that stored no settings"
	case err != nil:
		i.SettingsError = err.Error()
	}

	i.Version = manifests.ImageVersion(i.Image)
	if _, err := Parse(i.Version); err != nil {
		i.Version = ""
		if i.Settings != nil && i.Settings.Options.Image == i.Image {
			i.Version = i.Settings.Version
		}
	}

	return i
}

// Parse reads a version like 1.4.0 or 1.4.0-rc.1.
func Parse(v string) (*utilversion.Version, error) {
	p, err := utilversion.ParseSemantic(strings.TrimPrefix(v, "v"))
	if err != nil {
		return nil, fmt.Errorf("version %q: %w", v, err)
	}

	return p, nil
}

// WatchNamespaces are the namespaces that the running operator watches; empty means all.
func (i Installation) WatchNamespaces() []string {
	for _, c := range i.Deployment.Spec.Template.Spec.Containers {
		for _, a := range c.Args {
			if v, ok := strings.CutPrefix(a, "--watch-namespaces="); ok && v != "" {
				return strings.Split(v, ",")
			}
		}
	}

	return nil
}

// Watches reports whether the operator watches a namespace.
func (i Installation) Watches(namespace string) bool {
	w := i.WatchNamespaces()
	return len(w) == 0 || slices.Contains(w, namespace)
}

// Overlaps returns a namespace that is in watch and that this operator watches too. It returns "every namespace" if
// either watches all, and "" if there is no overlap.
func (i Installation) Overlaps(watch []string) string {
	mine := i.WatchNamespaces()
	if len(mine) == 0 || len(watch) == 0 {
		if len(mine) == 0 && len(watch) == 0 {
			return "every namespace"
		}

		return strings.Join(append(slices.Clone(mine), watch...), ", ")
	}

	var both []string
	for _, ns := range watch {
		if slices.Contains(mine, ns) {
			both = append(both, ns)
		}
	}

	return strings.Join(both, ", ")
}

// Replicas returns the numbers of ready and of desired controller pods.
func (i Installation) Replicas() (ready, wanted int32) {
	wanted = 1
	if r := i.Deployment.Spec.Replicas; r != nil {
		wanted = *r
	}

	return i.Deployment.Status.ReadyReplicas, wanted
}
