package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
)

// tokenRefusedError is the response of an instance manager to a request that lacks the token of its resource.
type tokenRefusedError struct{ kind, name string }

func (e tokenRefusedError) Error() string {
	return "its instance manager does not accept status.viewToken of " + e.name +
		"; a new token takes about a minute to reach the pods"
}

// fetcher sends one request to an instance manager, and returns the body of the response.
type fetcher func(context.Context, managerRequest) ([]byte, error)

// withViewToken returns a fetcher that presents the pod's token. It reads the token only when the instance manager has
// refused a request, because the refusal names the resource that has it.
func (m *Managers) withViewToken(fetch fetcher) fetcher {
	return func(ctx context.Context, request managerRequest) ([]byte, error) {
		pod := types.NamespacedName{Namespace: request.namespace, Name: request.pod}
		if known, ok := m.viewTokens.Load(pod); ok {
			request.viewToken, _ = known.(string)
		}

		text, err := fetch(ctx, request)

		var refusal tokenRefusedError
		if !errors.As(err, &refusal) {
			return text, err
		}

		if request.viewToken, err = m.readViewToken(ctx, request.namespace, refusal); err != nil {
			return nil, err
		}

		m.viewTokens.Store(pod, request.viewToken)

		return fetch(ctx, request)
	}
}

// UseViewToken spares the first request to each of some pods, for a caller that has read their resource.
func (m *Managers) UseViewToken(namespace string, pods []string, token string) {
	for _, pod := range pods {
		m.viewTokens.Store(types.NamespacedName{Namespace: namespace, Name: pod}, token)
	}
}

// readViewToken reads status.viewToken of the resource that a refusal names.
func (m *Managers) readViewToken(ctx context.Context, namespace string, of tokenRefusedError) (string, error) {
	var resource struct {
		Status struct {
			ViewToken string `json:"viewToken"`
		} `json:"status"`
	}

	text, err := m.client.Get().AbsPath("apis", v1alpha1.GroupVersion.String()).
		Namespace(namespace).Resource(strings.ToLower(of.kind) + "s").Name(of.name).DoRaw(ctx)
	if err == nil {
		err = json.Unmarshal(text, &resource)
	}

	switch {
	case err != nil:
		return "", fmt.Errorf("read the token for its instance manager from %s %s: %w", of.kind, of.name, err)
	case resource.Status.ViewToken == "":
		return "", fmt.Errorf("its instance manager needs status.viewToken of %s, which the operator has not written",
			of.name)
	}

	return resource.Status.ViewToken, nil
}

// newHTTPRequest returns the request for the URL at which the instance manager is reached.
func (r managerRequest) newHTTPRequest(ctx context.Context, url string) (*http.Request, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err == nil && r.viewToken != "" {
		req.Header.Set(managerapi.HeaderViewToken, r.viewToken)
	}

	return req, err
}
