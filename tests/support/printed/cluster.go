package printed

import (
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/go-logr/logr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/kubectl-mssql/kubectl-mssql/tests/support/apiserver"
)

// Cluster is a real API server without controllers and nodes.
type Cluster struct {
	Client client.Client
	// Kubeconfig is the path of an administrator's kubeconfig.
	Kubeconfig string
}

var silence sync.Once

// Start runs an empty one until the test ends.
func Start(t testing.TB) Cluster {
	t.Helper()
	silence.Do(func() { log.SetLogger(logr.Discard()) })

	env := apiserver.New()
	// No controller would remove the finalizer that this plugin gives to every PVC.
	env.ControlPlane.GetAPIServer().Configure().Append("disable-admission-plugins", "StorageObjectInUseProtection")
	// Nor that of a deletion in the foreground.
	env.ControlPlane.GetAPIServer().Configure().Set("enable-garbage-collector", "false")
	apiserver.Run(t, env)

	c := Cluster{Kubeconfig: filepath.Join(t.TempDir(), "kubeconfig")}
	if err := os.WriteFile(c.Kubeconfig, env.KubeConfig, 0o600); err != nil {
		t.Fatal(err)
	}

	var err error
	if c.Client, err = client.New(env.Config, client.Options{}); err != nil {
		t.Fatal(err)
	}

	return c
}
