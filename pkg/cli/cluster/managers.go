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
func AskManagers(ctx context.Context, a Asker, namespace string, pods []string) map[string]Answer {
	answers := make([]Answer, len(pods))
	var wg sync.WaitGroup
	for i, pod := range pods {
		wg.Go(func() {
			ctx, cancel := context.WithTimeout(ctx, ManagerTimeout)
			defer cancel()
			answers[i].Report, answers[i].Err = a.Report(ctx, namespace, pod)
		})
	}

	wg.Wait()

	out := make(map[string]Answer, len(pods))
	for i, pod := range pods {
		out[pod] = answers[i]
	}

	return out
}

// ErrManagersForbidden means that the user may use neither the pod proxy nor a port-forward.
var ErrManagersForbidden = errors.New("you are not allowed to get pods/proxy or create pods/portforward")

// ErrOldManager means that the instance manager is too old to serve reports.
var ErrOldManager = errors.New("its instance manager is older than this plugin")

// Managers is the Asker that reaches instance managers through the API server. It tries the pod proxy first, and a
// port-forward if the proxy is forbidden or cannot reach the pod.
type Managers struct {
	config *rest.Config
	client rest.Interface
	http   *http.Client
}

// NewManagers creates a Managers. It sends no request.
func NewManagers(config *rest.Config) (*Managers, error) {
	c := rest.CopyConfig(config)
	c.QPS = -1    // a handful of requests, all at once
	c.Timeout = 0 // each request has a deadline of its own

	cs, err := kubernetes.NewForConfig(c)
	if err != nil {
		return nil, fmt.Errorf("create a client: %w", err)
	}

	h, err := rest.HTTPClientFor(c)
	if err != nil {
		return nil, fmt.Errorf("create a client: %w", err)
	}

	return &Managers{config: c, client: cs.CoreV1().RESTClient(), http: h}, nil
}

// Report implements Asker.
func (a *Managers) Report(ctx context.Context, namespace, pod string) (managerapi.Report, error) {
	text, err := a.fetchPage(ctx, managerRequest{namespace: namespace, pod: pod, path: managerapi.PathReport, timeout: ManagerTimeout})
	if err != nil {
		return managerapi.Report{}, err
	}

	var r managerapi.Report
	if err := json.Unmarshal(text, &r); err != nil {
		return managerapi.Report{}, fmt.Errorf("read the answer of the manager of %s: %w", pod, err)
	}

	if r.Replica != pod {
		return managerapi.Report{}, fmt.Errorf("the instance manager of %q responded for %s", r.Replica, pod)
	}

	return r, nil
}

// LookUpAccount returns why the server of a pod does not find its own account in Active Directory, or nil.
func (a *Managers) LookUpAccount(ctx context.Context, namespace, pod string) error {
	_, err := a.fetchPage(ctx, managerRequest{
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
}

// proxyTimeout is the proxy's share of the time. If the pod's network is down, only the deadline stops the request.
func (p managerRequest) proxyTimeout() time.Duration { return p.timeout * 2 / 3 }

func (a *Managers) fetchPage(ctx context.Context, p managerRequest) ([]byte, error) {
	text, err := p.fetchUntilListed(ctx, p.proxyTimeout(), a.fetchThroughProxy)
	if errors.Is(err, ErrManagersForbidden) || errors.Is(err, errUnreachable) {
		forwarded, ferr := p.fetchUntilListed(ctx, p.timeout, a.fetchThroughTunnel)
		switch {
		case ferr == nil:
			return forwarded, nil
		case errors.Is(err, ErrManagersForbidden) && !errors.Is(ferr, ErrManagersForbidden):
			err = ferr
		}
	}

	return text, err
}

// managerError is the error for an answer of an instance manager other than 200, with the reason that it gives.
func managerError(resp *http.Response, body []byte) error {
	reason, _, _ := strings.Cut(strings.TrimSpace(string(body)), "\n")
	switch {
	case resp.StatusCode == http.StatusNotFound && (reason == "" || reason == "404 page not found"):
		return ErrOldManager
	case resp.StatusCode == http.StatusTooManyRequests:
		return errBusy
	case reason == "":
		return fmt.Errorf("the instance manager returned %s", resp.Status)
	}

	return fmt.Errorf("the instance manager returned %s: %.500s", resp.Status, reason)
}

// errUnreachable means that the API server could not reach the pod in time.
var errUnreachable = errors.New("the API server cannot reach its instance manager")

func (a *Managers) fetchThroughProxy(ctx context.Context, p managerRequest) ([]byte, error) {
	path, query, _ := strings.Cut(p.path, "?")
	u := a.client.Get().Namespace(p.namespace).
		Resource("pods").
		Name("http:" + p.pod + ":" + strconv.Itoa(v1alpha1.PortProbes)).
		SubResource("proxy").Suffix(path).URL()
	u.RawQuery = query

	req, err := http.NewRequestWithContext(ctx, http.MethodGet, u.String(), nil)
	if err != nil {
		return nil, err
	}

	resp, err := a.http.Do(req)
	if err != nil {
		if errors.Is(err, context.DeadlineExceeded) {
			return nil, fmt.Errorf("%w: no response within %s", errUnreachable, humanize.Duration(p.proxyTimeout()))
		}

		return nil, fmt.Errorf("ask through the API server: %w", err)
	}

	defer func() { _ = resp.Body.Close() }()

	text, err := io.ReadAll(io.LimitReader(resp.Body, maxReportBytes))
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errUnreachable, err)
	}

	var status metav1.Status

	fromAPI := resp.StatusCode != http.StatusOK && json.Unmarshal(text, &status) == nil && status.Kind == "Status"
	switch {
	case resp.StatusCode == http.StatusOK:
		return text, nil
	case !fromAPI:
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

func (a *Managers) fetchThroughTunnel(ctx context.Context, p managerRequest) ([]byte, error) {
	t, err := OpenTunnel(ctx, a.config, p.namespace, p.pod, v1alpha1.PortProbes)
	if err != nil {
		if strings.Contains(err.Error(), "forbidden") { // the upgrade's error has no type
			return nil, ErrManagersForbidden
		}

		return nil, err
	}

	defer t.Close()

	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+t.Addr()+p.path, nil)
	if err != nil {
		return nil, err
	}

	transport := &http.Transport{DisableKeepAlives: true, Proxy: nil}
	defer transport.CloseIdleConnections()

	resp, err := transport.RoundTrip(req)
	if err != nil {
		return nil, fmt.Errorf("ask the manager of %s: %w", p.pod, err)
	}

	defer func() { _ = resp.Body.Close() }()

	text, err := io.ReadAll(io.LimitReader(resp.Body, maxReportBytes))
	if err == nil && resp.StatusCode != http.StatusOK {
		return nil, managerError(resp, text)
	}

	return text, err
}
