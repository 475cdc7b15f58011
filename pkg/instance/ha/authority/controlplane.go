//go:build linux

package authority

import (
	"context"
	"fmt"
	"net/http"
	"net/url"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/apirefusal"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// ControlPlane is the part of the Kubernetes API that an instance manager uses: its Lease, and its custom resource.
// The pod's ServiceAccount can only get and update that Lease and get that resource, both by name.
type ControlPlane interface {
	// ReadLease reads the Lease without a cache. It returns nil and no error if the Lease does not exist.
	ReadLease(ctx context.Context) (*coordinationv1.Lease, error)
	// UpdateLease writes l if its resourceVersion is current, and returns a conflict error otherwise.
	UpdateLease(ctx context.Context, l *coordinationv1.Lease) (*coordinationv1.Lease, error)
	// Swap replaces the Lease record before with next, as a compare-and-swap (R1, R18).
	Swap(ctx context.Context, before, next ag.Authority) (ag.Authority, error)
	// Annotations reads the annotations of the custom resource to which this pod belongs.
	Annotations(ctx context.Context) (map[string]string, error)
	// IsHibernating reads whether a hibernation stops the servers of that resource.
	IsHibernating(ctx context.Context) (bool, error)
	// IsGroupCreated reads whether the status of that resource says that its availability group exists.
	IsGroupCreated(ctx context.Context) (bool, error)
}

// kubeAPI implements ControlPlane with a Kubernetes client.
type kubeAPI struct {
	client client.Client
	cfg    config.Config
}

// loadRESTConfig returns the client configuration from kubeconfig, or the in-cluster one if kubeconfig is empty.
func loadRESTConfig(kubeconfig string) (*rest.Config, error) {
	var restConfig *rest.Config
	var err error
	if kubeconfig != "" {
		restConfig, err = clientcmd.BuildConfigFromFlags("", kubeconfig)
	} else {
		restConfig, err = rest.InClusterConfig()
	}

	if err != nil {
		return nil, fmt.Errorf("reach the API server: %w", err)
	}

	restConfig.UserAgent = "kubectl-mssql-instance"

	// Turn off the client's rate limit, because a renewal of the Lease must never wait for it.
	restConfig.QPS = -1
	restConfig.Burst = 0

	if restConfig.Proxy == nil {
		// Ignore the pod's HTTPS_PROXY, which is meant for the internet. A slow proxy can let the write lease expire.
		restConfig.Proxy = func(*http.Request) (*url.URL, error) { return nil, nil }
	}

	return restConfig, nil
}

// NewControlPlane returns a client for the API server. It sends no request, so the instance manager can start while
// the API server is down.
func NewControlPlane(kubeconfig string, cfg config.Config, requests *apirefusal.Log) (ControlPlane, error) {
	restConfig, err := loadRESTConfig(kubeconfig)
	if err != nil {
		return nil, err
	}

	restConfig.Wrap(requests.Wrap)

	scheme := runtime.NewScheme()
	if err := coordinationv1.AddToScheme(scheme); err != nil {
		return nil, fmt.Errorf("reach the API server: %w", err)
	}

	// Map the known kinds statically, so that no call depends on API discovery, which can fail.
	mapper := meta.NewDefaultRESTMapper(nil)
	mapper.Add(coordinationv1.SchemeGroupVersion.WithKind("Lease"), meta.RESTScopeNamespace)
	mapper.Add(v1alpha1.GroupVersion.WithKind(config.KindAvailabilityGroup), meta.RESTScopeNamespace)
	mapper.Add(v1alpha1.GroupVersion.WithKind(config.KindInstance), meta.RESTScopeNamespace)

	kubeClient, err := client.New(restConfig, client.Options{Scheme: scheme, Mapper: mapper})
	if err != nil {
		return nil, fmt.Errorf("reach the API server: %w", err)
	}

	return ControlPlaneWithClient(kubeClient, cfg), nil
}

// ReadLease reads the group's Lease from the API server. It returns nil and no error if the Lease does not exist.
func (k *kubeAPI) ReadLease(ctx context.Context) (*coordinationv1.Lease, error) {
	var leaseObject coordinationv1.Lease

	err := k.client.Get(ctx, types.NamespacedName{Namespace: k.cfg.Namespace, Name: k.cfg.Lease}, &leaseObject)
	if apierrors.IsNotFound(err) {
		return nil, nil
	}

	if err != nil {
		return nil, fmt.Errorf("read Lease %s: %w", k.cfg.Lease, err)
	}

	return &leaseObject, nil
}

// UpdateLease writes the Lease, and returns it as stored. It fails with a conflict if the Lease has changed since it
// was read.
func (k *kubeAPI) UpdateLease(ctx context.Context, leaseObject *coordinationv1.Lease) (*coordinationv1.Lease, error) {
	stored := leaseObject.DeepCopy()
	if err := k.client.Update(ctx, stored); err != nil {
		return nil, fmt.Errorf("renew Lease %s: %w", k.cfg.Lease, err)
	}

	return stored, nil
}

// Swap replaces the record in the Lease with newRecord, provided that it still equals oldRecord (a compare-and-swap).
// It returns the record as stored.
func (k *kubeAPI) Swap(ctx context.Context, oldRecord, newRecord ag.Authority) (ag.Authority, error) {
	// A renewal of the Lease since oldRecord was read does not make the swap fail.
	const renewalsMatter = false

	leases := kubestore.Leases{Reader: k.client, Writer: k.client}
	owner := kubestore.LeaseOwner{
		Key:        ag.Key{Namespace: k.cfg.Namespace, Name: k.cfg.Name},
		UID:        k.cfg.UID,
		WriteLease: k.cfg.Timing.WriteLease.Duration, // the duration of the write lease
	}

	return leases.Swap(ctx, owner, oldRecord, newRecord, renewalsMatter)
}

// Annotations reads the annotations of the group or instance to which this pod belongs. It fails if that resource is
// gone, or was replaced by another of the same name.
func (k *kubeAPI) Annotations(ctx context.Context) (map[string]string, error) {
	var resource metav1.PartialObjectMetadata
	resource.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(k.cfg.Kind))

	err := k.client.Get(ctx, types.NamespacedName{Namespace: k.cfg.Namespace, Name: k.cfg.Name}, &resource)
	switch {
	case apierrors.IsNotFound(err):
		return nil, fmt.Errorf("the resource %s no longer exists", k.cfg.Name)
	case err != nil:
		return nil, fmt.Errorf("read the annotations of %s: %w", k.cfg.Name, err)
	case string(resource.UID) != k.cfg.UID:
		return nil, fmt.Errorf("%s was deleted and created again; this pod belongs to the old resource", k.cfg.Name)
	}

	return resource.Annotations, nil
}

// IsHibernating reads whether a hibernation stops the servers. That includes one that has just been ended, because a
// pod that it has deleted stops all the same.
func (k *kubeAPI) IsHibernating(ctx context.Context) (bool, error) {
	resource, err := k.readResource(ctx)
	if err != nil {
		return false, err
	}

	fields, found, err := unstructured.NestedMap(resource, "status", "hibernation")
	if !found {
		return false, err
	}

	var status v1alpha1.HibernationStatus
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(fields, &status); err != nil {
		return false, fmt.Errorf("read status.hibernation of %s: %w", k.cfg.Name, err)
	}

	return status.HoldsServers() || (status.IsAt(v1alpha1.HibernationWaking) && status.IsStillDown()), nil
}

// IsGroupCreated reads status.initializationComplete, which a standalone instance does not have.
func (k *kubeAPI) IsGroupCreated(ctx context.Context) (bool, error) {
	resource, err := k.readResource(ctx)
	if err != nil {
		return false, err
	}

	isCreated, _, err := unstructured.NestedBool(resource, "status", "initializationComplete")

	return isCreated, err
}

// readResource reads the custom resource with its status.
func (k *kubeAPI) readResource(ctx context.Context) (map[string]any, error) {
	var resource unstructured.Unstructured
	resource.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(k.cfg.Kind))

	err := k.client.Get(ctx, types.NamespacedName{Namespace: k.cfg.Namespace, Name: k.cfg.Name}, &resource)
	if err != nil {
		return nil, fmt.Errorf("read the status of %s: %w", k.cfg.Name, err)
	}

	return resource.Object, nil
}

// ControlPlaneWithClient returns a ControlPlane that sends its requests through c.
func ControlPlaneWithClient(c client.Client, cfg config.Config) ControlPlane {
	return &kubeAPI{client: c, cfg: cfg}
}
