// Package factory gives commands their Kubernetes client, namespace and clocks; begin with [Factory]. Everything is
// created on first use, so a command that needs no cluster never reads a kubeconfig.
package factory

import (
	"errors"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/version"
)

// defaultRequestTimeout applies if --request-timeout is not set.
const defaultRequestTimeout = 30 * time.Second

// Factory makes clients from the kubeconfig flags.
type Factory interface {
	// Namespace returns the value of -n, or else the context's namespace, or else "default". explicit reports
	// whether -n was given.
	Namespace() (ns string, explicit bool, err error)
	// Context describes the context of the kubeconfig that is in use.
	Context() Context
	RESTConfig() (*rest.Config, error)
	Client() (client.Client, error)
	Clock() clock.WithTicker
	// ServerTime returns the API server's time, accurate to a second, or false before its first response. Compare
	// timestamps from the cluster with this time, never with the local clock.
	ServerTime() (now time.Time, ok bool)
	// Name returns how the user invoked the plugin: "kubectl mssql", or the name of the executable.
	Name() string
	// Program writes the commands of hints.
	Program() cmdline.Program
}

// Kube is the Factory of the real command line.
type Kube struct {
	flags *genericclioptions.ConfigFlags
	name  string
	serverClock
	// changeSent is shared with the factories of Other.
	changeSent *atomic.Bool

	mu     sync.Mutex
	config *rest.Config
	client client.Client
}

// New makes a Factory over the kubeconfig flags.
func New(flags *genericclioptions.ConfigFlags, name string) *Kube {
	return &Kube{flags: flags, name: name, changeSent: &atomic.Bool{}}
}

// Name implements Factory.
func (k *Kube) Name() string { return k.name }

// Clock implements Factory.
func (k *Kube) Clock() clock.WithTicker { return clock.RealClock{} }

// Namespace returns the value of -n, or else the context's namespace, or else "default". The bool reports whether -n
// was given.
func (k *Kube) Namespace() (string, bool, error) {
	ns, explicit, err := k.flags.ToRawKubeConfigLoader().Namespace()
	if err != nil {
		return "", false, noClusterError(err)
	}

	return ns, explicit, nil
}

// RESTConfig returns the client configuration that the kubeconfig and the flags describe.
func (k *Kube) RESTConfig() (*rest.Config, error) {
	k.mu.Lock()
	defer k.mu.Unlock()

	return k.restConfig()
}

// restConfig returns the client configuration, which it builds on the first call. The caller holds k.mu.
func (k *Kube) restConfig() (*rest.Config, error) {
	if k.config != nil {
		return k.config, nil
	}

	config, err := k.flags.ToRESTConfig()
	if err != nil {
		return nil, noClusterError(err)
	}

	// client-go falls back to this address if nothing is configured.
	if config.Host == "http://localhost:8080" && k.isNoClusterConfigured() {
		return nil, noClusterError(errors.New("neither --kubeconfig, KUBECONFIG nor ~/.kube/config names one"))
	}

	config.UserAgent = "kubectl-mssql/v" + version.Get().Version
	// Turn client-side rate limiting off. One command is little load, the API server has its own fairness, and
	// a rate limiter would replace a timeout with an error of its own.
	config.QPS = -1
	if config.Timeout == 0 {
		config.Timeout = defaultRequestTimeout
	}

	config.Wrap(k.wrapTransport)
	config.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return changeRecorder{next: next, changeSent: k.changeSent}
	})
	k.config = config

	return config, nil
}

// isNoClusterConfigured reports whether the kubeconfig has no cluster and --server is not set.
func (k *Kube) isNoClusterConfigured() bool {
	raw, err := k.flags.ToRawKubeConfigLoader().RawConfig()
	return err == nil && len(raw.Clusters) == 0 && (k.flags.APIServer == nil || *k.flags.APIServer == "")
}

// Client returns the Kubernetes client, which it creates on the first call. While the API server is starting, the
// client says so, instead of reporting that a kind does not exist.
func (k *Kube) Client() (client.Client, error) {
	k.mu.Lock()
	defer k.mu.Unlock()

	if k.client != nil {
		return k.client, nil
	}

	config, err := k.restConfig()
	if err != nil {
		return nil, err
	}

	scheme, err := Scheme()
	if err != nil {
		return nil, err
	}

	mapper, err := newRESTMapper(config)
	if err != nil {
		return nil, noClusterError(err)
	}

	kubeClient, err := client.New(config, client.Options{Scheme: scheme, Mapper: mapper})
	if err != nil {
		return nil, noClusterError(err)
	}

	k.client = startingClient{
		Client: kubeClient,
		isServerStarting: func() bool {
			httpClient, err := rest.HTTPClientFor(config)
			return err == nil && isServerStarting(config, httpClient)
		},
	}

	return k.client, nil
}

// newRESTMapper returns a mapper that knows the common kinds of Kubernetes without discovery, which would cost round
// trips for each API group. It still discovers the operator's kinds, because their absence shows that the operator is
// not installed.
func newRESTMapper(config *rest.Config) (meta.RESTMapper, error) {
	httpClient, err := rest.HTTPClientFor(config)
	if err != nil {
		return nil, err
	}

	dynamic, err := apiutil.NewDynamicRESTMapper(config, httpClient)
	if err != nil {
		return nil, err
	}

	known := commonKindsMapper()

	return presetMapper{
		RESTMapper:       dynamic,
		known:            known,
		isServerStarting: func() bool { return isServerStarting(config, httpClient) },
	}, nil
}

// commonKindsMapper returns a mapper for common built-in kinds of Kubernetes. It needs no request to the API server.
func commonKindsMapper() *meta.DefaultRESTMapper {
	known := meta.NewDefaultRESTMapper(nil)
	for scope, kinds := range map[meta.RESTScope][]schema.GroupVersionKind{
		meta.RESTScopeNamespace: {
			corev1.SchemeGroupVersion.WithKind("Pod"),
			corev1.SchemeGroupVersion.WithKind("Event"),
			corev1.SchemeGroupVersion.WithKind("Secret"),
			corev1.SchemeGroupVersion.WithKind("ConfigMap"), corev1.SchemeGroupVersion.WithKind("Service"),
			corev1.SchemeGroupVersion.WithKind("PersistentVolumeClaim"),
			coordinationv1.SchemeGroupVersion.WithKind("Lease"),
			appsv1.SchemeGroupVersion.WithKind("Deployment"), corev1.SchemeGroupVersion.WithKind("ResourceQuota"),
			corev1.SchemeGroupVersion.WithKind("LimitRange"),
		},
		meta.RESTScopeRoot: {
			corev1.SchemeGroupVersion.WithKind("Namespace"),
			corev1.SchemeGroupVersion.WithKind("Node"),
		},
	} {
		for _, k := range kinds {
			known.Add(k, scope)
		}
	}

	return known
}

// presetMapper maps the known kinds itself, and asks the API server about all others. It keeps the server's errors
// apart from "no match", because an unreachable server must not look like one without the operator's CRDs.
type presetMapper struct {
	meta.RESTMapper
	known *meta.DefaultRESTMapper
	// isServerStarting reports whether the API server does not serve everything yet.
	isServerStarting func() bool
}

// RESTMapping finds the API resource of a kind: among the preset kinds, or else by asking the API server. A server that
// is still starting does not know all kinds yet, so its "no match" is replaced by an error that says to try again.
func (m presetMapper) RESTMapping(kind schema.GroupKind, versions ...string) (*meta.RESTMapping, error) {
	if mapping, err := m.known.RESTMapping(kind, versions...); err == nil {
		return mapping, nil
	}

	mapping, err := m.RESTMapper.RESTMapping(kind, versions...)
	if meta.IsNoMatchError(err) && m.isServerStarting() {
		return nil, startingError()
	}

	return mapping, err
}

// Scheme returns a scheme with the built-in kinds of Kubernetes, CRDs, and the operator's kinds.
func Scheme() (*runtime.Scheme, error) {
	s := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{
		clientgoscheme.AddToScheme, apiextensionsv1.AddToScheme, v1alpha1.AddToScheme,
	} {
		if err := add(s); err != nil {
			return nil, fmt.Errorf("register kinds: %w", err)
		}
	}

	return s, nil
}

func noClusterError(err error) error {
	return exit.With(exit.Unexpected,
		"check --kubeconfig and --context; `kubectl cluster-info` must work with the same flags",
		fmt.Errorf("cannot reach a cluster: %w", err))
}
