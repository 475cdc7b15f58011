// Package apiserver starts a real kube-apiserver and its etcd for tests, with as little processor time as possible.
// Validation, defaults, admission, RBAC and server-side apply work as in a cluster. There are no controllers and nodes.
package apiserver

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/kubectl-mssql/kubectl-mssql/tests/support/clients"
)

// Require ends the test if etcd and kube-apiserver are not installed.
func Require(t testing.TB) {
	t.Helper()

	if os.Getenv("KUBEBUILDER_ASSETS") == "" {
		clients.Missing(t, "AN API SERVER",
			"Get one with: export KUBEBUILDER_ASSETS=$(go run ./tests/support/cluster/cmd/cluster assets)")
	}
}

// New returns an environment that has not started, so that the caller can add CRDs and flags.
func New() *envtest.Environment {
	env := &envtest.Environment{
		// Tests never touch the user's cluster, whatever USE_EXISTING_CLUSTER says.
		UseExistingCluster:       new(false),
		ErrorIfCRDPathMissing:    true,
		ControlPlaneStartTimeout: 2 * time.Minute,
		ControlPlaneStopTimeout:  time.Minute,
		CRDInstallOptions:        envtest.CRDInstallOptions{MaxTime: time.Minute},
	}

	flags := env.ControlPlane.GetAPIServer().Configure()

	// One test process needs no fair queues, and nothing connects through the Service "kubernetes".
	flags.Set("enable-priority-and-fairness", "false")
	flags.Set("endpoint-reconciler-type", "none")

	// Nobody reads these metrics, and no run fills etcd.
	flags.Set("etcd-count-metric-poll-period", "0")
	flags.Set("etcd-db-metric-poll-interval", "0")
	flags.Set("etcd-compaction-interval", "0")

	// envtest sets this only if etcd's help lists it, which that of etcd 3.4 does not.
	env.ControlPlane.Etcd = &envtest.Etcd{}
	env.ControlPlane.Etcd.Configure().Set("unsafe-no-fsync", "true")

	return env
}

// Run starts the environment, and stops it when the test ends.
func Run(t testing.TB, env *envtest.Environment) {
	t.Helper()
	Require(t)

	if err := Start(env); err != nil {
		t.Fatal(err)
	}

	t.Cleanup(func() {
		if err := env.Stop(); err != nil {
			t.Error(err)
		}
	})
}

// runtimeSettings trade memory for processor time in etcd and kube-apiserver.
var runtimeSettings = map[string]string{
	"GOGC":       "300",
	"GOMAXPROCS": "1",
}

// starting guards the environment variables of this process, which are the only way to set those of envtest's programs.
var starting sync.Mutex

// Start starts an environment that outlives a test. The caller stops it, unless Start fails.
//
// The administrator of env.Config has a token, because the API server verifies a certificate again for each request.
func Start(env *envtest.Environment) error {
	dir, err := os.MkdirTemp("", "apiserver")
	if err != nil {
		return err
	}

	defer os.RemoveAll(dir)

	token := rand.Text()
	tokenFile := filepath.Join(dir, "tokens.csv")

	if err := os.WriteFile(tokenFile, []byte(token+",admin,admin,system:masters\n"), 0o600); err != nil {
		return err
	}

	env.ControlPlane.GetAPIServer().Configure().Set("token-auth-file", tokenFile)

	if err := startWithRuntimeSettings(env); err != nil {
		return err
	}

	env.Config = rest.AnonymousClientConfig(env.Config)
	env.Config.BearerToken = token

	return nil
}

func startWithRuntimeSettings(env *envtest.Environment) error {
	starting.Lock()
	defer starting.Unlock()

	for name, value := range runtimeSettings {
		if _, setByUser := os.LookupEnv(name); setByUser {
			continue
		}

		if err := os.Setenv(name, value); err != nil {
			return err
		}

		defer func() { _ = os.Unsetenv(name) }()
	}

	if _, err := env.Start(); err != nil {
		return errors.Join(fmt.Errorf("start the API server: %w", err), env.Stop())
	}

	return nil
}
