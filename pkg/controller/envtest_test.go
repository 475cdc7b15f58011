package controller

import (
	"context"
	"fmt"
	"os"
	"runtime/debug"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired/certs"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/apiserver"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/rsakeys"
)

// apiServer is one real API server for all tests of the package that need one.
type apiServer struct {
	cfg *rest.Config
	cli client.WithWatch
}

// sharedEnvironment is nil until a test has needed the API server.
var sharedEnvironment *envtest.Environment

// readCache saves most requests: the reconcilers of these tests have no cache, and read every object in every pass.
// Each client of the shared API server needs it in its transport, or the others do not see what that client writes.
var readCache apiserver.ReadCache

var startAPIServer = sync.OnceValues(func() (apiServer, error) {
	scheme, err := NewScheme()
	if err != nil {
		return apiServer{}, err
	}

	env := apiserver.New()
	env.Scheme = scheme
	env.CRDDirectoryPaths = []string{"../manifests/crd"}

	flags := env.ControlPlane.GetAPIServer().Configure()
	// The Services of all tests stay, and need more than the default of 254 addresses.
	flags.Set("service-cluster-ip-range", "10.0.0.0/16")
	// As on clusters where owners may only be set by who may change them.
	flags.Append("enable-admission-plugins", "OwnerReferencesPermissionEnforcement")

	if err := apiserver.Start(env); err != nil {
		return apiServer{}, err
	}

	sharedEnvironment = env

	// The long run shows that no test depends on the cache.
	if !long.Run() {
		env.Config.Wrap(readCache.Wrap)
	}

	cli, err := client.NewWithWatch(env.Config, client.Options{Scheme: scheme})

	return apiServer{cfg: env.Config, cli: cli}, err
})

func TestMain(m *testing.M) {
	ctrl.SetLogger(logr.Discard())
	klog.SetLogger(logr.Discard())
	certs.NewRSAKey = rsakeys.New
	debug.SetGCPercent(400)

	code := m.Run()

	if sharedEnvironment != nil {
		if err := sharedEnvironment.Stop(); err != nil {
			fmt.Fprintln(os.Stderr, "stop the API server:", err)
			code = max(code, 1)
		}
	}

	os.Exit(code)
}

// needAPIServer returns the API server of the package, and starts it for the first test that asks.
func needAPIServer(t *testing.T) apiServer {
	t.Helper()
	apiserver.Require(t)

	a, err := startAPIServer()
	if err != nil {
		t.Fatal(err)
	}

	return a
}

// namespace makes one for this test.
func (a apiServer) namespace(t *testing.T) string {
	t.Helper()

	ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "test-"}}
	if err := a.cli.Create(t.Context(), ns); err != nil {
		t.Fatal(err)
	}

	return ns.Name
}

// eventually polls until check says yes; what it says otherwise is the failure.
func eventually(t *testing.T, what string, check func(context.Context) (bool, string)) {
	t.Helper()
	const limit = 60 * time.Second
	ctx, cancel := context.WithTimeout(t.Context(), limit)
	defer cancel()
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()

	last := ""
	for {
		ok, why := check(ctx)
		if ok {
			return
		}

		if ctx.Err() == nil {
			last = why
		}

		select {
		case <-ctx.Done():
			t.Fatalf("%s: not within %s; last: %s", what, limit, last)
		case <-tick.C:
		}
	}
}

func contains(err error, words ...string) bool {
	for _, w := range words {
		if err == nil || !strings.Contains(err.Error(), w) {
			return false
		}
	}

	return true
}
