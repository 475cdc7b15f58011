package installation

import (
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/version"
)

// Options are the options of the last install: from its settings, or, for a version that
// kept none, read off the Deployment that runs.
func (i Installation) Options() manifests.Options {
	if i.Settings != nil {
		o := i.Settings.Options
		o.Namespace = i.Namespace

		return o
	}

	o := manifests.Default()
	o.Namespace, o.Image, o.WatchNamespaces = i.Namespace, i.Image, i.WatchNamespaces()
	if r := i.Deployment.Spec.Replicas; r != nil {
		o.Replicas = *r
	}

	pod := i.Deployment.Spec.Template.Spec

	o.NodeSelector = pod.NodeSelector
	o.Tolerations = pod.Tolerations
	for _, s := range pod.ImagePullSecrets {
		o.ImagePullSecrets = append(o.ImagePullSecrets, s.Name)
	}

	for _, c := range pod.Containers {
		if c.ImagePullPolicy != "" {
			o.ImagePullPolicy = c.ImagePullPolicy
		}

		for _, a := range c.Args {
			if v, ok := strings.CutPrefix(a, "--log-level="); ok {
				o.LogLevel = v
			}
		}
	}

	return o
}

// NextImage returns the image of this plugin's version in the same registry. An image whose tag is not a version is a
// custom build and stays; kept is true then.
func NextImage(image string) (next string, kept bool) {
	tag := manifests.ImageVersion(image)
	if _, err := Parse(tag); err != nil || manifests.Pinned(image) {
		return image, true
	}

	i := strings.LastIndex(image, ":")
	prefix := ""
	if strings.HasPrefix(image[i+1:], "v") {
		prefix = "v"
	}

	return image[:i+1] + prefix + version.Get().Version, false
}

// UnknownOptions is the warning for an installation without settings.
func (i Installation) UnknownOptions() string {
	return fmt.Sprintf("the stored options are unknown (%s); the Deployment shows all but --monitoring, "+
		"--network-policy and --patch, which you must repeat", i.SettingsError)
}

// Earlier returns the options of the last install in a namespace, or nil if there was none. They outlive a Deployment
// that was deleted without uninstall, for which present is nil.
func Earlier(
	ctx context.Context,
	c client.Reader,
	namespace string,
	present *Installation,
	p cmdline.Program,
) (*manifests.Options, error) {
	if present != nil {
		return new(present.Options()), nil
	}

	var cm corev1.ConfigMap
	if err := c.Get(ctx, client.ObjectKey{Namespace: namespace, Name: manifests.SettingsName}, &cm); err != nil ||
		cm.DeletionTimestamp != nil {
		return nil, Explain(client.IgnoreNotFound(err))
	}

	s, err := manifests.ReadSettings(&cm)
	if err != nil {
		return nil, exit.Errorf(exit.Refused,
			"note them, and give them as flags after: "+p.Kubectl("delete configmap %s -n %s", cm.Name, namespace),
			"cannot keep the options of an earlier installation: %w", err)
	}

	return &s.Options, nil
}
