package cluster_test

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
)

func TestReport_PresentsTheTokenInTheStatus(t *testing.T) {
	t.Parallel()

	manager := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get(managerapi.HeaderViewToken) != "RIGHT" {
			w.Header().Set(managerapi.HeaderServer, "SQLServerInstance/demo")
			w.WriteHeader(http.StatusForbidden)

			return
		}

		_, _ = w.Write([]byte(page(t, "demo-0")))
	})

	for name, c := range map[string]struct {
		token, wantErr string
		byPortForward  bool
	}{
		"through the proxy":      {token: "RIGHT"},
		"through a port-forward": {token: "RIGHT", byPortForward: true},
		"an outdated token":      {token: "OLD", wantErr: "does not accept status.viewToken"},
		"no token":               {wantErr: "has not written"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := clitest.Start(t)
			a.Forbid("*", "secrets")
			a.Add(t, &v1alpha1.SQLServerInstance{
				TypeMeta:   metav1.TypeMeta{APIVersion: v1alpha1.GroupVersion.String(), Kind: "SQLServerInstance"},
				ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "demo"},
				Status:     v1alpha1.SQLServerInstanceStatus{ViewToken: c.token},
			})

			api, _ := url.Parse(a.URL())
			mux := http.NewServeMux()
			mux.Handle("/apis/", httputil.NewSingleHostReverseProxy(api))
			mux.Handle("/", manager)
			server := httptest.NewServer(mux)
			t.Cleanup(server.Close)

			config := &rest.Config{Host: server.URL}
			if c.byPortForward {
				config = a.Config()
				a.Forward("demo-0", server.Listener.Addr().String())
			}

			managers, err := cluster.NewManagers(config)
			if err != nil {
				t.Fatal(err)
			}

			for range 2 {
				_, err := managers.Report(t.Context(), "default", "demo-0")
				if (err == nil) != (c.wantErr == "") || (err != nil && !strings.Contains(err.Error(), c.wantErr)) {
					t.Fatalf("got %v, want %q", err, c.wantErr)
				}
			}

			if c.token == "RIGHT" && !c.byPortForward && len(a.Requests()) != 1 {
				t.Errorf("the token is not kept: %v", a.Requests())
			}
		})
	}
}
