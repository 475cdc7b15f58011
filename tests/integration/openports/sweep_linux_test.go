package openports

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
)

// openPaths are the probes and the metrics.
var openPaths = []string{"/startup", "/live", "/ready", "/healthz", "/readyz", "/metrics"}

// caller is who sends a request.
type caller struct {
	viewToken    string
	certificates []tls.Certificate
}

// call returns the status and the whole response. The status is 0 if the port lacks the route, or refuses the
// handshake.
func (c caller) call(t *testing.T, port int64, r route) (status int, text string) {
	t.Helper()

	transport := &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true, Certificates: c.certificates}}
	defer transport.CloseIdleConnections()

	for _, scheme := range []string{"http", "https"} {
		url := fmt.Sprintf("%s://127.0.0.1:%d%s", scheme, port, r.path)
		request, err := http.NewRequestWithContext(t.Context(), cmp.Or(r.method, http.MethodGet), url, nil)
		must(t, err)

		if c.viewToken != "" {
			request.Header.Set(managerapi.HeaderViewToken, c.viewToken)
		}

		response, err := (&http.Client{Transport: transport, Timeout: time.Minute}).Do(request)
		if err != nil { // the other protocol, or a refused handshake
			continue
		}

		body, _ := io.ReadAll(response.Body)
		must(t, response.Body.Close())

		switch text := string(body); {
		case strings.Contains(text, "HTTP request to an HTTPS server"):
		case response.StatusCode == http.StatusMethodNotAllowed, text == "404 page not found\n":
			return 0, ""
		default:
			return response.StatusCode, fmt.Sprint(text, response.Header)
		}
	}

	return 0, ""
}

func TestSweep_OnlyProbesAndMetricsAnswerWithoutCredentials(t *testing.T) {
	if testing.Short() {
		t.Skip("starts the operator and an instance manager")
	}

	code := readCode(t)
	viewToken := rand.Text()
	manager, operatorsCertificate := startInstanceManager(t, viewToken)
	processes := append(startOperators(t), manager)

	owners := map[int64]string{}
	hasAllPorts := func(context.Context) (bool, error) {
		clear(owners)

		for _, p := range processes {
			for _, port := range p.ports() {
				owners[port] = p.name
			}
		}

		return len(owners) == len(code.listeners), nil
	}

	if wait.PollUntilContextTimeout(t.Context(), 100*time.Millisecond, 2*time.Minute, true, hasAllPorts) != nil {
		t.Fatalf("the code opens a port at each of %q, but the processes have %v", code.listeners, owners)
	}

	entitled := caller{viewToken: viewToken, certificates: []tls.Certificate{operatorsCertificate}}
	isServed, servesAny := map[route]bool{}, map[int64]bool{}

	for port, owner := range owners {
		for _, r := range code.routes {
			for _, stranger := range []caller{{}, {viewToken: rand.Text()}} {
				status, text := stranger.call(t, port, r)
				if status != 0 && status != http.StatusForbidden && !slices.Contains(openPaths, r.path) {
					t.Errorf("the %s answers %+v without credentials: %d %.80q", owner, r, status, text)
				}

				if strings.Contains(text, viewToken) {
					t.Errorf("the %s gives the token away at %s", owner, r.path)
				}
			}

			// On the port with TLS, a route can be for replicas only, and refuse the operator.
			status, text := entitled.call(t, port, r)
			if status != 0 && !strings.Contains(text, managerapi.HeaderServer) {
				isServed[r], servesAny[port] = true, true
			}
		}

		if !servesAny[port] {
			t.Errorf("port %d of the %s serves none of the routes, so its refusals prove nothing", port, owner)
		}
	}

	for _, r := range code.routes {
		if isFallback := r.path == "/"; !isServed[r] && !isFallback && r.pkg != profiling {
			t.Errorf("no port serves %+v to those who may call it, so its refusals prove nothing", r)
		}
	}

	if strings.Contains(manager.log(t), viewToken) {
		t.Error("the log of the instance manager has the token")
	}
}
