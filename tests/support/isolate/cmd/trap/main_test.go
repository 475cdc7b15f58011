package main

import (
	"io"
	"os"
	"strings"
	"testing"

	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/kubectl-mssql/kubectl-mssql/tests/support/isolate"
)

const asCareless = "TRAP_TEST_CARELESS"

// TestMain makes the test binary a program that uses the environment's cluster, ignores the refusal and exits with 0.
func TestMain(m *testing.M) {
	if os.Getenv(asCareless) == "" {
		os.Exit(m.Run())
	}

	config, err := clientcmd.BuildConfigFromFlags("", os.Getenv("KUBECONFIG"))
	if err != nil {
		os.Exit(3)
	}

	_, _ = kubernetes.NewForConfigOrDie(config).Discovery().ServerVersion()
}

func TestRun_FailsWhenACommandUsesTheEnvironmentsCluster(t *testing.T) {
	t.Parallel()

	if err := run([]string{"env", asCareless + "=1", os.Args[0]}, io.Discard, io.Discard); err == nil ||
		!strings.Contains(err.Error(), "/version") {
		t.Errorf("a careless command: %v", err)
	}

	if err := run([]string{"true"}, io.Discard, io.Discard); err != nil {
		t.Errorf("a command that connects to nothing: %v", err)
	}

	if err := run([]string{"false"}, io.Discard, io.Discard); err == nil {
		t.Error("the command's failure is lost")
	}
}

func TestEnvironment_IsWhatIsolateRemoves(t *testing.T) {
	env, err := environment(t.TempDir(), "http://127.0.0.1:1")
	if err != nil {
		t.Fatal(err)
	}

	for _, entry := range env {
		name, value, _ := strings.Cut(entry, "=")
		t.Setenv(name, value)
	}

	left := strings.Join(isolate.Environ("MORE=1"), "\n") + "\n"
	for _, entry := range env {
		if strings.Contains(left, entry+"\n") {
			t.Errorf("%s is passed on", entry)
		}
	}

	if !strings.Contains(left, "PATH=") || !strings.HasSuffix(left, "MORE=1\n") {
		t.Error("PATH or the caller's own variable is missing")
	}
}
