package controller

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/namespaces"
)

// namespaceRecheck is how often the operator checks its rights in the watched namespaces.
const namespaceRecheck = 10 * time.Second

// ErrNamespacesChanged means that the operator has lost or regained its rights in a watched namespace. The caller must
// restart the process, because the namespaces of a cache cannot change.
var ErrNamespacesChanged = errors.New("the watched namespaces in which the operator has its rights have changed")

// runInPermittedNamespaces runs the operator in those of the watched namespaces in which it has its RBAC rights. It
// checks the rights periodically. When they change, it stops the operator and returns ErrNamespacesChanged, because the
// namespaces of a running cache cannot change.
func runInPermittedNamespaces(
	ctx context.Context,
	cfg *rest.Config,
	options Options,
	log logr.Logger,
	checkInterval time.Duration,
	runOperator func(context.Context, Options) error,
) error {
	if len(options.Namespaces) == 0 { // the operator watches the whole cluster
		return runOperator(ctx, options)
	}

	cli, err := newUncachedClient(cfg)
	if err != nil {
		return err
	}

	rightsWatch := namespaces.Watch{
		Client:       cli,
		Names:        options.sortedNamespaces(),
		PollInterval: checkInterval,
		Log:          log,
	}
	options.Namespaces = rightsWatch.Served(ctx) // only those with rights
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	rightsChanged := make(chan bool, 1)
	go func() {
		defer cancel()
		rightsChanged <- rightsWatch.WaitForChange(ctx, options.Namespaces)
	}()

	if len(options.Namespaces) > 0 {
		err = runOperator(ctx, options)
	} else { // a cache would treat an empty list as all namespaces
		err = stayUnready(ctx, options.HealthAddress)
	}

	cancel()

	if <-rightsChanged {
		log.Info("Restarting", "why", ErrNamespacesChanged.Error())
		return errors.Join(ErrNamespacesChanged, err)
	}

	return err
}

// stayUnready passes the liveness probe and fails the readiness probe until ctx is done.
func stayUnready(ctx context.Context, address string) error {
	stop, err := serveUnreadyProbes(ctx, address, "the operator has its rights in none of the watched namespaces")
	if err != nil {
		return err
	}

	defer stop()
	<-ctx.Done()

	return nil
}

// newUncachedClient returns a client that talks to the API server directly, for use before the manager exists.
func newUncachedClient(cfg *rest.Config) (client.Client, error) {
	scheme, err := NewScheme()
	if err != nil {
		return nil, err
	}

	cfg = rest.CopyConfig(cfg)
	cfg.QPS = clientQPS
	cfg.Burst = clientBurst
	cfg.Timeout = writeTimeout

	cli, err := client.New(cfg, client.Options{Scheme: scheme})
	if err != nil {
		return nil, fmt.Errorf("create a client of the API server: %w", err)
	}

	return cli, nil
}
