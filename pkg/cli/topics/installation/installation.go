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
func Find(ctx context.Context, reader client.Reader) ([]Installation, error) {
	var list appsv1.DeploymentList
	err := reader.List(ctx, &list, client.MatchingLabels{manifests.LabelPart: manifests.LabelPartValue})
	if apierrors.IsForbidden(err) {
		var deployment appsv1.Deployment
		key := client.ObjectKey{Namespace: manifests.DefaultNamespace, Name: manifests.Name}
		if reader.Get(ctx, key, &deployment) == nil {
			list.Items = []appsv1.Deployment{deployment}
			err = nil
		}
	}

	if err != nil {
		return nil, fmt.Errorf("find operators: %w", err)
	}

	found := make([]Installation, 0, len(list.Items))
	for _, deployment := range list.Items {
		if deployment.Name == manifests.Name {
			found = append(found, readInstallation(ctx, reader, deployment))
		}
	}

	slices.SortFunc(found, func(a, b Installation) int { return cmp.Compare(a.Namespace, b.Namespace) })

	return found, nil
}

// Get finds the operator of one namespace, or nil.
func Get(ctx context.Context, reader client.Reader, namespace string) (*Installation, error) {
	var deployment appsv1.Deployment

	err := reader.Get(ctx, client.ObjectKey{Namespace: namespace, Name: manifests.Name}, &deployment)
	if apierrors.IsNotFound(err) {
		return nil, nil
	}

	if err != nil {
		return nil, fmt.Errorf("find the operator in namespace %s: %w", namespace, err)
	}

	found := readInstallation(ctx, reader, deployment)

	return &found, nil
}

// readInstallation describes the operator of a Deployment, with the settings that its last install stored.
func readInstallation(ctx context.Context, reader client.Reader, deployment appsv1.Deployment) Installation {
	operator := Installation{Namespace: deployment.Namespace, Deployment: deployment, Owner: OwnerOf(&deployment)}
	if containers := deployment.Spec.Template.Spec.Containers; len(containers) > 0 {
		operator.Image = containers[0].Image
	}

	var configMap corev1.ConfigMap
	err := reader.Get(ctx, client.ObjectKey{Namespace: deployment.Namespace, Name: manifests.SettingsName}, &configMap)
	if err == nil {
		var settings manifests.Settings
		if settings, err = manifests.ReadSettings(&configMap); err == nil {
			operator.Settings = &settings
		}
	}

	switch {
	case apierrors.IsNotFound(err):
		operator.SettingsError = "it was installed without the install verb, or by a version that stored no settings"
	case err != nil:
		operator.SettingsError = err.Error()
	}

	operator.Version = versionOfImage(operator.Image, operator.Settings)

	return operator
}

// hasEarlierPods reports whether the Deployment's rollout is unfinished, so that Version may not be the one that runs.
func (i Installation) hasEarlierPods() bool {
	return i.Deployment.Status.Replicas > i.Deployment.Status.UpdatedReplicas
}

// versionOfImage returns the version in the tag of the operator's image. If the tag is no version, it returns the one
// that install stored for the same image, or "". settings can be nil.
func versionOfImage(image string, settings *manifests.Settings) string {
	tag := manifests.ImageVersion(image)
	if _, err := ParseVersion(tag); err == nil {
		return tag
	}

	if settings != nil && settings.Options.Image == image {
		return settings.Version
	}

	return ""
}

// ParseVersion reads a version like 1.4.0 or 1.4.0-rc.1.
func ParseVersion(text string) (*utilversion.Version, error) {
	parsed, err := utilversion.ParseSemantic(strings.TrimPrefix(text, "v"))
	if err != nil {
		return nil, fmt.Errorf("version %q: %w", text, err)
	}

	return parsed, nil
}

// WatchNamespaces are the namespaces that the running operator watches; empty means all.
func (i Installation) WatchNamespaces() []string {
	for _, container := range i.Deployment.Spec.Template.Spec.Containers {
		for _, arg := range container.Args {
			if value, ok := strings.CutPrefix(arg, "--watch-namespaces="); ok && value != "" {
				return strings.Split(value, ",")
			}
		}
	}

	return nil
}

// Watches reports whether the operator watches a namespace.
func (i Installation) Watches(namespace string) bool {
	watched := i.WatchNamespaces()
	return len(watched) == 0 || slices.Contains(watched, namespace)
}

// DescribeOverlap returns, as text for a message, those of the given namespaces that this operator watches too. An
// empty list stands for all namespaces. The result is "" if there is no overlap.
func (i Installation) DescribeOverlap(namespaces []string) string {
	watched := i.WatchNamespaces()
	switch {
	case len(watched) == 0 && len(namespaces) == 0:
		return "every namespace"
	case len(watched) == 0:
		return strings.Join(namespaces, ", ")
	case len(namespaces) == 0:
		return strings.Join(watched, ", ")
	}

	var both []string
	for _, ns := range namespaces {
		if slices.Contains(watched, ns) {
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
