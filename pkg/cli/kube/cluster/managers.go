package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// ManagerTimeout limits the request to one instance manager, including the fallback to a port-forward.
const ManagerTimeout = 3 * time.Second

// maxReportBytes is the size limit of a report. A report of a thousand databases on nine replicas fits.
const maxReportBytes = 8 << 20

// Answer holds the report of one instance manager, or the error that prevented it.
type Answer struct {
	Report managerapi.Report
	Err    error
}

// Asker fetches the report of one instance manager. The caller must pass a context with a deadline.
type Asker interface {
	Report(ctx context.Context, namespace, pod string) (managerapi.Report, error)
}

// AskManagers asks the instance managers of these pods in parallel, each within ManagerTimeout. It
// returns one answer for each pod.
func AskManagers(ctx context.Context, asker Asker, namespace string, pods []string) map[string]Answer {
	answers := make([]Answer, len(pods))
	var wg sync.WaitGroup
	for i, pod := range pods {
		wg.Go(func() {
			ctx, cancel := context.WithTimeout(ctx, ManagerTimeout)
			defer cancel()
			answers[i].Report, answers[i].Err = asker.Report(ctx, namespace, pod)
		})
	}

	wg.Wait()

	byPod := make(map[string]Answer, len(pods))
	for i, pod := range pods {
		byPod[pod] = answers[i]
	}

	return byPod
}

// ErrManagersForbidden means that the user may use neither the pod proxy nor a port-forward.
var ErrManagersForbidden = errors.New("you are not allowed to get pods/proxy or create pods/portforward")

// Managers is the Asker that reaches instance managers through the API server. It tries the pod proxy first, and a
// port-forward if the proxy is forbidden or cannot reach the pod.
type Managers struct {
	config *rest.Config
	client rest.Interface
	http   *http.Client
	// viewTokens maps the types.NamespacedName of a pod to the token of its resource.
	viewTokens sync.Map
}

// NewManagers creates a Managers. It sends no request.
func NewManagers(config *rest.Config) (*Managers, error) {
	unlimited := rest.CopyConfig(config)
	unlimited.QPS = -1    // a handful of requests, all at once
	unlimited.Timeout = 0 // each request has a deadline of its own

	clientset, err := kubernetes.NewForConfig(unlimited)
	if err != nil {
		return nil, fmt.Errorf("create a client: %w", err)
	}

	httpClient, err := rest.HTTPClientFor(unlimited)
	if err != nil {
		return nil, fmt.Errorf("create a client: %w", err)
	}

	return &Managers{config: unlimited, client: clientset.CoreV1().RESTClient(), http: httpClient}, nil
}

// Report fetches the status report of a pod's instance manager, and checks that it is about that pod.
func (m *Managers) Report(ctx context.Context, namespace, pod string) (managerapi.Report, error) {
	text, err := m.fetchFromManager(ctx, managerRequest{
		namespace: namespace,
		pod:       pod,
		path:      managerapi.PathReport,
		timeout:   ManagerTimeout,
	})
	if err != nil {
		return managerapi.Report{}, err
	}

	var report managerapi.Report
	if err := json.Unmarshal(text, &report); err != nil {
		return managerapi.Report{}, fmt.Errorf("read the answer of the manager of %s: %w", pod, err)
	}

	if report.Replica != pod {
		return managerapi.Report{}, fmt.Errorf("the instance manager of %q responded for %s", report.Replica, pod)
	}

	return report, nil
}

// LookUpAccount returns why the server of a pod does not find its own account in Active Directory, or nil.
func (m *Managers) LookUpAccount(ctx context.Context, namespace, pod string) error {
	_, err := m.fetchFromManager(ctx, managerRequest{
		namespace: namespace,
		pod:       pod,
		path:      managerapi.PathDirectory,
		timeout:   10 * time.Second,
	})

	return err
}

// managerRequest is a path on the plain HTTP port of an instance manager, with the time that it may take to answer.
type managerRequest struct {
	namespace, pod, path string
	timeout              time.Duration
	viewToken            string
}

// proxyTimeout returns how long the attempt through the pod proxy may take. A third of the time is kept for the
// fallback to a port-forward, because the proxy hangs until its deadline if the pod's network is down.
func (r managerRequest) proxyTimeout() time.Duration { return r.timeout * 2 / 3 }

// fetchFromManager sends a GET request to an instance manager, and returns the body. It tries the API server's pod
// proxy first, and a port-forward if the proxy is forbidden or cannot reach the pod.
func (m *Managers) fetchFromManager(ctx context.Context, request managerRequest) ([]byte, error) {
	text, err := request.fetchUntilListed(ctx, request.proxyTimeout(), m.withViewToken(m.fetchThroughProxy))
	if errors.Is(err, ErrManagersForbidden) || errors.Is(err, errUnreachable) {
		forwarded, tunnelErr := request.fetchUntilListed(ctx, request.timeout, m.withViewToken(m.fetchThroughTunnel))
		switch {
		case tunnelErr == nil:
			return forwarded, nil
		case errors.Is(err, ErrManagersForbidden) && !errors.Is(tunnelErr, ErrManagersForbidden):
			// The user may use a port-forward, so its failure says more than the proxy's refusal.
			err = tunnelErr
		}
	}

	return text, err
}

// managerError turns an instance manager's response other than 200 into an error, with the first line of the body as
// the reason.
func managerError(resp *http.Response, body []byte) error {
	if kind, name, needsToken := strings.Cut(resp.Header.Get(managerapi.HeaderServer), "/"); needsToken {
		return tokenRefusedError{kind: kind, name: name}
	}

	reason, _, _ := strings.Cut(strings.TrimSpace(string(body)), "\n")
	switch {
	case resp.StatusCode == http.StatusTooManyRequests:
		return errBusy
	case reason == "":
		return fmt.Errorf("the instance manager returned %s", resp.Status)
	}

	err := fmt.Errorf("the instance manager returned %s: %.500s", resp.Status, reason)
	if resp.Header.Get(managerapi.HeaderStillListing) != "" {
		return stillListingError{err}
	}

	if resp.StatusCode == http.StatusNotFound {
		return unknownPathError{err}
	}

	return err
}

// stillListingError is the response of an instance manager that has not finished reading its archive.
type stillListingError struct{ error }

// unknownPathError is the response of an instance manager that does not serve a path.
type unknownPathError struct{ error }

// errUnreachable means that the API server could not reach the pod in time.
var errUnreachable = errors.New("the API server cannot reach its instance manager")

// fetchThroughProxy sends a GET request to an instance manager through the API server's pod proxy, and returns the
// body.
func (m *Managers) fetchThroughProxy(ctx context.Context, request managerRequest) ([]byte, error) {
	path, query, _ := strings.Cut(request.path, "?")
	target := m.client.Get().Namespace(request.namespace).
		Resource("pods").
		Name("http:" + request.pod + ":" + strconv.Itoa(v1alpha1.PortProbes)).
		SubResource("proxy").Suffix(path).URL()
	target.RawQuery = query

	req, err := request.newHTTPRequest(ctx, target.String())
	if err != nil {
		return nil, err
	}

	resp, err := m.http.Do(req)
	if err != nil {
		if errors.Is(err, context.DeadlineExceeded) {
			return nil, fmt.Errorf("%w: no response within %s",
				errUnreachable, humanize.Duration(request.proxyTimeout()))
		}

		return nil, fmt.Errorf("ask through the API server: %w", err)
	}

	defer func() { _ = resp.Body.Close() }()

	text, err := io.ReadAll(io.LimitReader(resp.Body, maxReportBytes))
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errUnreachable, err)
	}

	// An error of the API server is a Status object. Any other error comes from the instance manager.
	var status metav1.Status

	fromAPIServer := resp.StatusCode != http.StatusOK && json.Unmarshal(text, &status) == nil && status.Kind == "Status"
	switch {
	case resp.StatusCode == http.StatusOK:
		return text, nil
	case !fromAPIServer:
		return nil, managerError(resp, text)
	case resp.StatusCode == http.StatusForbidden:
		return nil, ErrManagersForbidden
	case resp.StatusCode == http.StatusNotFound:
		return nil, errors.New("the pod does not exist")
	case resp.StatusCode == http.StatusBadRequest: // the API server's words for this are "address not allowed"
		return nil, fmt.Errorf("%w: the pod has no usable IP address; it may be waiting for a node", errUnreachable)
	}

	return nil, fmt.Errorf("%w: %s", errUnreachable, status.Message)
}

// fetchThroughTunnel opens a port-forward to an instance manager, sends one GET request through it, and returns the
// body.
func (m *Managers) fetchThroughTunnel(ctx context.Context, request managerRequest) ([]byte, error) {
	tunnel, err := OpenTunnel(ctx, m.config, request.namespace, request.pod, v1alpha1.PortProbes)
	if err != nil {
		if strings.Contains(err.Error(), "forbidden") { // The port-forward's error has no type to check.
			return nil, ErrManagersForbidden
		}

		return nil, err
	}

	defer tunnel.Close()

	req, err := request.newHTTPRequest(ctx, "http://"+tunnel.Addr()+request.path)
	if err != nil {
		return nil, err
	}

	transport := &http.Transport{DisableKeepAlives: true, Proxy: nil}
	defer transport.CloseIdleConnections()

	resp, err := transport.RoundTrip(req)
	if err != nil {
		return nil, fmt.Errorf("ask the manager of %s: %w", request.pod, err)
	}

	defer func() { _ = resp.Body.Close() }()

	text, err := io.ReadAll(io.LimitReader(resp.Body, maxReportBytes))
	if err == nil && resp.StatusCode != http.StatusOK {
		return nil, managerError(resp, text)
	}

	return text, err
}
