//go:build linux

package authority

import (
	"context"
	"errors"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"k8s.io/client-go/rest"
)

// TestControlPlane_PassesByTheProxyOfThePod: a proxy that is meant for the internet must not stand between a
// manager and its Lease. No connection is made: the address that would be called is what counts.
func TestControlPlane_PassesByTheProxyOfThePod(t *testing.T) {
	const child = "KUBECTL_MSSQL_TEST_PROXIED"
	if os.Getenv(child) == "" {
		// net/http reads these variables once in a process, so that a process of its own has them from the start.
		c := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$", "-test.count=1")
		c.Env = append(os.Environ(), child+"=1", "NO_PROXY=", "no_proxy=",
			"HTTPS_PROXY=http://proxy.test:3128", "HTTP_PROXY=http://proxy.test:3128",
			"https_proxy=http://proxy.test:3128", "http_proxy=http://proxy.test:3128")
		if out, err := c.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}

		return
	}

	for name, tc := range map[string]struct{ server, proxy, want string }{
		"over TLS":    {server: "https://api.test:6443", want: "api.test:6443"},
		"without TLS": {server: "http://api.test:8080", want: "api.test:8080"},
		"a proxy of the kubeconfig's own": {
			server: "https://api.test:6443",
			proxy:  "http://own.test:3129",
			want:   "own.test:3129",
		},
	} {
		t.Run(name, func(t *testing.T) {
			file := filepath.Join(t.TempDir(), "kubeconfig")
			text := "apiVersion: v1\nkind: Config\ncurrent-context: c\ncontexts: [{name: c, context: {cluster: c}}]\n" +
				"clusters: [{name: c, cluster: {server: '" + tc.server + "', proxy-url: '" + tc.proxy + "'}}]\n"
			if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}

			rc, err := loadRESTConfig(file)
			if err != nil {
				t.Fatal(err)
			}

			called := ""
			rc.Dial = func(_ context.Context, _, address string) (net.Conn, error) {
				called = address
				return nil, errors.New("not connected")
			}

			c, err := rest.HTTPClientFor(rc)
			if err != nil {
				t.Fatal(err)
			}

			r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, tc.server, http.NoBody)
			if err != nil {
				t.Fatal(err)
			}

			if answer, err := c.Do(r); err == nil {
				answer.Body.Close()
				t.Fatal("a request was answered without a connection")
			}

			if called != tc.want {
				t.Errorf("the manager calls %q, want %q", called, tc.want)
			}
		})
	}
}
