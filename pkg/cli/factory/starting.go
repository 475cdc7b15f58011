package factory

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
)

// startingError: while an API server starts, kinds of custom resources are not there yet.
// "The operator is not installed" and "there is no such group" would be untrue, and their
// advice would do harm.
func startingError() error {
	return exit.Errorf(exit.Unexpected, "it is not ready yet: try again in a moment", "the API server is starting")
}

// startingClient tells a resource that is not there from a kind that is not served yet.
type startingClient struct {
	client.Client
	isServerStarting func() bool
}

// Get implements client.Reader.
func (c startingClient) Get(
	ctx context.Context,
	key client.ObjectKey,
	obj client.Object,
	opts ...client.GetOption,
) error {
	return c.explainIfStarting(c.Client.Get(ctx, key, obj, opts...))
}

// List implements client.Reader.
func (c startingClient) List(ctx context.Context, list client.ObjectList, opts ...client.ListOption) error {
	return c.explainIfStarting(c.Client.List(ctx, list, opts...))
}

func (c startingClient) explainIfStarting(err error) error {
	if isKindNotServed(err) && c.isServerStarting() {
		return startingError()
	}

	return err
}

// isKindNotServed: the answer is the web server's own 404, and speaks of no resource.
func isKindNotServed(err error) bool {
	var s apierrors.APIStatus
	if !apierrors.IsNotFound(err) || !errors.As(err, &s) || s.Status().Details == nil {
		return false
	}

	return slices.ContainsFunc(s.Status().Details.Causes, func(c metav1.StatusCause) bool {
		return c.Type == metav1.CauseTypeUnexpectedServerResponse
	})
}

// readyzTimeout of asking whether the API server is ready; everybody may ask.
const readyzTimeout = 3 * time.Second

// isServerStarting asks the API server whether it is ready. Only its own negative answer counts: a missing permission,
// or a proxy without that endpoint, proves nothing.
func isServerStarting(c *rest.Config, h *http.Client) bool {
	ctx, cancel := context.WithTimeout(context.Background(), readyzTimeout)
	defer cancel()

	base, _, err := rest.DefaultServerUrlFor(c)
	if err != nil {
		return false
	}

	req, err := http.NewRequestWithContext(ctx, http.MethodGet, base.JoinPath("readyz").String(), nil)
	if err != nil {
		return false
	}

	resp, err := h.Do(req)
	if err != nil {
		return true // it answered a moment ago
	}

	defer func() { _ = resp.Body.Close() }()

	return resp.StatusCode >= http.StatusInternalServerError
}
