// Command trap runs a command in an environment whose kubeconfig, proxy and cloud credentials all lead to
// a listener on loopback.
// It fails if anything connects there: a test that does would use the cluster, the proxy or the account
// of whoever runs it.
package main

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
)

// downloads are the domains of package registries. Downloads may use a proxy, so they pass the trap by.
const downloads = ".org,.com,.net,.io,.dev"

func main() {
	if err := run(os.Args[1:], os.Stdout, os.Stderr); err != nil {
		fmt.Fprintln(os.Stderr, "error:", err)
		os.Exit(1)
	}
}

func run(args []string, out, errOut io.Writer) error {
	if len(args) == 0 {
		return errors.New("usage: trap COMMAND [ARGUMENT...]")
	}

	var mu sync.Mutex
	caught := map[string]int{}
	trap := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		caught[fmt.Sprintf("%s %s%s by %q", r.Method, r.Host, r.URL.Path, r.UserAgent())]++
		http.Error(w, "a test has used the kubeconfig, the proxy or the cloud credentials of its environment",
			http.StatusForbidden)
	}))
	defer trap.Close()

	dir, err := os.MkdirTemp("", "trap-")
	if err != nil {
		return err
	}

	defer os.RemoveAll(dir)

	env, err := environment(dir, trap.URL)
	if err != nil {
		return err
	}

	cmd := exec.Command(args[0], args[1:]...)
	cmd.Env = append(os.Environ(), env...)
	cmd.Stdout = out
	cmd.Stderr = errOut
	err = cmd.Run()
	mu.Lock()
	defer mu.Unlock()

	for _, request := range slices.Sorted(maps.Keys(caught)) {
		err = errors.Join(err, fmt.Errorf("the environment's kubeconfig, proxy or cloud credentials were used %d "+
			"times for %s; see tests/support/isolate", caught[request], request))
	}

	return err
}

// environment returns the variables that lead to the trap.
func environment(dir, trap string) ([]string, error) {
	kubeconfig := filepath.Join(dir, "kubeconfig")
	text := fmt.Sprintf("{apiVersion: v1, kind: Config, current-context: trap, contexts: [{name: trap, context: "+
		"{cluster: trap, namespace: trap}}], "+
		"clusters: [{name: trap, cluster: {server: %q}}]}", trap)
	env := []string{
		"KUBECONFIG=" + kubeconfig,
		"AWS_ACCESS_KEY_ID=trap",
		"AWS_SECRET_ACCESS_KEY=trap",
		"AWS_ENDPOINT_URL=" + trap,
		"AWS_EC2_METADATA_SERVICE_ENDPOINT=" + trap,
		"AZURE_TENANT_ID=trap", "AZURE_CLIENT_ID=trap", "AZURE_CLIENT_SECRET=trap", "AZURE_AUTHORITY_HOST=" + trap,
		"GOOGLE_APPLICATION_CREDENTIALS=" + filepath.Join(dir, "missing.json"),
		"GCE_METADATA_HOST=" + trap[len("http://"):],
	}
	// A machine that needs a proxy for its downloads keeps it.
	if os.Getenv("HTTPS_PROXY") == "" && os.Getenv("https_proxy") == "" {
		env = append(
			env,
			"HTTP_PROXY="+trap,
			"HTTPS_PROXY="+trap,
			"NO_PROXY="+downloads,
			"http_proxy="+trap,
			"https_proxy="+trap,
			"no_proxy="+downloads,
		)
	}

	return env, os.WriteFile(kubeconfig, []byte(text), 0o600)
}
