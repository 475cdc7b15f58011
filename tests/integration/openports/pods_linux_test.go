package openports

import (
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/spf13/cobra"
	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired/certs"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/apiserver"
)

// asProduct makes the test binary run the commands of the containers.
const asProduct = "OPENPORTS_AS_PRODUCT"

const anyLoopbackPort = "127.0.0.1:0"

func TestMain(m *testing.M) {
	if os.Getenv(asProduct) == "" {
		os.Exit(m.Run())
	}

	streams := genericiooptions.IOStreams{In: os.Stdin, Out: os.Stdout, ErrOut: os.Stderr}
	root := &cobra.Command{}
	root.AddCommand(instance.NewCommand(streams), controller.NewCommand(streams, nil))

	if root.Execute() != nil {
		os.Exit(1)
	}
}

func must(t *testing.T, err error) {
	t.Helper()

	if err != nil {
		t.Fatal(err)
	}
}

// process is the main process of a container.
type process struct {
	name, logFile string
	pid           int
}

func start(t *testing.T, name string, args []string, env ...string) process {
	t.Helper()

	self, err := os.Executable()
	must(t, err)

	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	must(t, err)

	cmd := exec.Command(self, args...)
	cmd.Env = append(env, asProduct+"=1", "PATH="+os.Getenv("PATH"), "POD_NAMESPACE=default")
	cmd.Stdout, cmd.Stderr = log, log
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	must(t, cmd.Start())

	p := process{name: name, logFile: log.Name(), pid: cmd.Process.Pid}

	t.Cleanup(func() {
		_, _, _ = cmd.Process.Kill(), cmd.Wait(), log.Close()

		if t.Failed() {
			t.Logf("log of the %s:\n%.3000s", name, p.log(t))
		}
	})

	return p
}

func (p process) log(t *testing.T) string {
	t.Helper()

	text, err := os.ReadFile(p.logFile)
	must(t, err)

	return string(text)
}

// ports asks the kernel on which TCP ports the process listens.
func (p process) ports() (ports []int64) {
	const listening = "0A"

	dir := fmt.Sprintf("/proc/%d/", p.pid)
	descriptors, _ := filepath.Glob(dir + "fd/*")

	isOwn := map[string]bool{}

	for _, descriptor := range descriptors {
		target, _ := os.Readlink(descriptor)
		isOwn[target] = true
	}

	for _, table := range []string{"net/tcp", "net/tcp6"} {
		text, _ := os.ReadFile(dir + table)

		for line := range strings.Lines(string(text)) {
			if f := strings.Fields(line); f[3] == listening && isOwn["socket:["+f[9]+"]"] {
				_, hexPort, _ := strings.Cut(f[1], ":")
				port, _ := strconv.ParseInt(hexPort, 16, 32)
				ports = append(ports, port)
			}
		}
	}

	return ports
}

// startInstanceManager runs the container of a server with the arguments of its pod. Its SQL Server closes each
// connection. It returns the operator's certificate too.
func startInstanceManager(t *testing.T, viewToken string) (process, tls.Certificate) {
	t.Helper()

	sqlServer := httptest.NewUnstartedServer(nil)
	sqlServer.Config.ConnState = func(conn net.Conn, _ http.ConnState) { _ = conn.Close() }
	sqlServer.Start()
	t.Cleanup(sqlServer.Close)

	resource := &v1alpha1.SQLServerInstance{}
	resource.Namespace, resource.Name, resource.UID = "default", "db", "uid-db"
	resource.Spec.AcceptEula, resource.Spec.Edition = "Y", "Developer"
	resource.Spec.Port = int32(sqlServer.Listener.Addr().(*net.TCPAddr).Port)

	settings := config.ForInstance(resource, 0)
	settings.ViewToken = viewToken
	text, err := settings.Encode()
	must(t, err)

	caCert, caKey, err := certs.NewAuthority("db", time.Now())
	must(t, err)

	authority, err := certs.ParseAuthority(caCert, caKey)
	must(t, err)

	// The instance manager gets the operator's certificate, because this test verifies no server.
	leaf := certs.Leaf{CommonName: managerapi.ControllerName, Server: true, Client: true, Validity: time.Hour}
	cert, key, err := authority.Issue(leaf, time.Now())
	must(t, err)

	operator, err := tls.X509KeyPair(cert, key)
	must(t, err)

	dir := t.TempDir()
	for name, content := range map[string]string{
		"config":      text,
		"password":    "Passw0rd!",
		"ca.crt":      string(caCert),
		"manager.crt": string(cert),
		"manager.key": string(key),
		"sqlservr":    "#!/bin/sh\ntest -n \"$PAL_PROGRAM_INFO\" || exec tail --pid=$PPID -f /dev/null\n",
	} {
		must(t, os.WriteFile(filepath.Join(dir, name), []byte(content), 0o700))
	}

	args := append(desired.For(resource).Pod("db-0", desired.PodOptions{}).Spec.Containers[0].Args,
		"--config", dir+"/config", "--data-dir", t.TempDir(), "--sqlservr", dir+"/sqlservr", "--tls-dir", dir,
		"--sa-password-file", dir+"/password", "--operator-password-file", dir+"/password", "--backup-dir", dir,
		"--admin-port", "0", "--probe-address", anyLoopbackPort, "--manager-address", anyLoopbackPort)

	return start(t, "instance manager", args, "POD_NAME=db-0", "POD_UID=uid-db-0"), operator
}

// startOperators runs the operator with the arguments of its Deployment twice: at work, and while it waits for its API
// server.
func startOperators(t *testing.T) []process {
	t.Helper()

	objects, err := manifests.Render(manifests.Default())
	must(t, err)

	var deployment appsv1.Deployment

	for _, object := range objects {
		if object.GetKind() == "Deployment" {
			must(t, runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, &deployment))
		}
	}

	args := append(deployment.Spec.Template.Spec.Containers[0].Args,
		"--metrics-addr", anyLoopbackPort, "--health-addr", anyLoopbackPort)

	env := apiserver.New()
	env.CRDDirectoryPaths = []string{"../../../pkg/manifests/crd"}
	apiserver.Run(t, env)

	down := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(down.Close)

	var operators []process

	for name, kubeconfig := range map[string][]byte{
		"operator": env.KubeConfig,
		"waiting operator": fmt.Appendf(nil, `{apiVersion: v1, kind: Config, current-context: c,
			contexts: [{name: c, context: {cluster: c}}], clusters: [{name: c, cluster: {server: %q}}]}`, down.URL),
	} {
		file := filepath.Join(t.TempDir(), "kubeconfig")
		must(t, os.WriteFile(file, kubeconfig, 0o600))
		operators = append(operators, start(t, name, args, "KUBECONFIG="+file))
	}

	return operators
}
