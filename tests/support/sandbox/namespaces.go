package sandbox

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/installation"
)

const (
	// labelSandbox has the name of the sandbox that has created a namespace.
	labelSandbox = v1alpha1.Group + "/sandbox"
	// annotationDefinitions is on an operator's namespace if a sandbox has created the CRDs. The last
	// such operator removes them.
	annotationDefinitions = v1alpha1.Group + "/sandbox-created-crds"
)

// clusterInventory is what the user's cluster already has.
type clusterInventory struct {
	// own are the namespaces that this sandbox has created, by name. taken is one of their names that
	// somebody else uses.
	own   map[string]*corev1.Namespace
	taken string
	// operator is not this sandbox's, and watches its namespace.
	operator *installation.Installation
	// others counts the operators that are not this sandbox's.
	others int
	// definitions is true if the CRDs exist, and sandboxed if a sandbox has created them.
	definitions, sandboxed bool
}

func (s *Sandbox) takeInventory(ctx context.Context) (clusterInventory, error) {
	found := clusterInventory{own: map[string]*corev1.Namespace{}}
	var namespaces corev1.NamespaceList
	if err := s.Client.List(ctx, &namespaces); err != nil {
		return found, exit.Errorf(exit.Of(err),
			"check that kubectl get namespaces works: this needs the rights of a cluster administrator",
			"cannot read the cluster of context %s: %w", s.Context, err)
	}

	for i, n := range namespaces.Items {
		found.sandboxed = found.sandboxed ||
			(n.Labels[labelSandbox] != "" && n.Annotations[annotationDefinitions] == "true")
		switch {
		case n.Name != s.Namespace && n.Name != s.OperatorNamespace:
		case n.Labels[labelSandbox] == s.Name:
			found.own[n.Name] = &namespaces.Items[i]
		default:
			found.taken = n.Name
		}
	}

	operators, err := installation.Find(ctx, s.Client)
	if err != nil {
		return found, err
	}

	for i, o := range operators {
		if found.own[o.Namespace] != nil {
			continue
		}

		if found.others++; o.Watches(s.Namespace) {
			found.operator = &operators[i]
		}
	}

	err = s.Client.Get(
		ctx,
		client.ObjectKey{Name: "sqlserveravailabilitygroups." + v1alpha1.Group},
		&apiextensionsv1.CustomResourceDefinition{},
	)
	found.definitions = err == nil

	return found, client.IgnoreNotFound(err)
}

func (s *Sandbox) checkNamespaces(context.Context) error {
	if s.found.taken != "" {
		return exit.Errorf(exit.Refused, "delete it if nobody needs it, or use another context",
			"context %s has a namespace %s that make %s has not created", s.Context, s.found.taken, s.Name)
	}

	for name, n := range s.found.own {
		if n.DeletionTimestamp != nil && !s.Fresh {
			return exit.Errorf(exit.Conflict, "finish that first: "+s.DownCommand(),
				"namespace %s is being deleted", name)
		}
	}

	return nil
}

// createNamespace creates a namespace with the pull Secret on the user's cluster, unless an earlier run has.
func (s *Sandbox) createNamespace(ctx context.Context, name string, annotations map[string]string) error {
	if s.found.own[name] == nil {
		n := &corev1.Namespace{
			ObjectMeta: metav1.ObjectMeta{
				Name:        name,
				Labels:      map[string]string{labelSandbox: s.Name},
				Annotations: annotations,
			},
		}
		if err := s.Client.Create(ctx, n); err != nil {
			return fmt.Errorf("create namespace %s: %w", name, err)
		}
	}

	return s.images.StorePullSecret(ctx, name)
}

// deleteNamespace deletes a namespace if it is the sandbox's own, and waits until it is gone.
func (s *Sandbox) deleteNamespace(ctx context.Context, name string) error {
	n := s.found.own[name]
	if n == nil {
		return nil
	}

	s.progress.Step("deleting namespace %s", name)

	if n.DeletionTimestamp == nil {
		if err := s.Client.Delete(ctx, n, client.Preconditions{UID: &n.UID}); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("delete namespace %s: %w", name, err)
		}
	}

	if err := s.WaitGone(ctx, n); err != nil {
		return exit.With(
			exit.Timeout,
			fmt.Sprintf("kubectl describe namespace %s says what it waits for; then run %s", name, s.DownCommand()),
			err,
		)
	}

	s.discardVolumes(ctx, n)
	s.progress.Done("deleted namespace %s", name)

	return nil
}

// discardVolumes has the volumes deleted that were created for a deleted namespace, because the servers of the next run
// would wait for them. warnOfVolumes names those that are left after an error.
func (s *Sandbox) discardVolumes(ctx context.Context, deleted *corev1.Namespace) {
	var volumes corev1.PersistentVolumeList
	_ = s.Client.List(ctx, &volumes)

	discard := client.RawPatch(types.MergePatchType, []byte(`{"spec":{"persistentVolumeReclaimPolicy":"Delete"}}`))

	for _, volume := range volumes.Items {
		isOfNamespace := volume.Spec.ClaimRef != nil && volume.Spec.ClaimRef.Namespace == deleted.Name
		if isOfNamespace && !volume.CreationTimestamp.Before(&deleted.CreationTimestamp) {
			_ = s.Client.Patch(ctx, &volume, discard)
		}
	}
}

// WaitGone waits for the end of a deletion.
func (s *Sandbox) WaitGone(ctx context.Context, o client.Object) error {
	return Until(ctx, 10*time.Minute, func(ctx context.Context) error {
		err := s.Client.Get(ctx, client.ObjectKeyFromObject(o), o)
		if err == nil {
			return fmt.Errorf("%s is still being deleted", o.GetName())
		} else if apierrors.IsNotFound(err) {
			return nil
		}

		return err
	})
}
