package cloud

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/xml"
	"errors"
	"io"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"sync"
	"time"

	"golang.org/x/net/http/httpproxy"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

const connectTimeout = 10 * time.Second

// newTransport returns an HTTP transport that trusts the system's CAs and ca, and uses the proxies of the environment.
func newTransport(ca string, getenv func(string) string) (*http.Transport, error) {
	config := &tls.Config{MinVersion: tls.VersionTLS12}
	if ca != "" {
		pem, err := store.ReadCA("the CA of the store", ca)
		if err != nil {
			return nil, err
		}

		config.RootCAs, err = x509.SystemCertPool()
		if err != nil {
			config.RootCAs = x509.NewCertPool()
		}

		config.RootCAs.AppendCertsFromPEM([]byte(pem))
	}

	env := func(name string) string { return cmp.Or(getenv(name), getenv(strings.ToLower(name))) }
	proxy := (&httpproxy.Config{
		HTTPProxy:  env("HTTP_PROXY"),
		HTTPSProxy: env("HTTPS_PROXY"),
		NoProxy:    env("NO_PROXY"),
	}).ProxyFunc()
	// Without HTTP/2 each part has a connection of its own, which is faster.
	return &http.Transport{
		Proxy: func(r *http.Request) (*url.URL, error) {
			if isNodeLocalAddress(r.URL.Hostname()) {
				return nil, nil
			}

			return proxy(r.URL)
		},
		DialContext:           (&net.Dialer{Timeout: connectTimeout}).DialContext,
		TLSClientConfig:       config,
		TLSHandshakeTimeout:   connectTimeout,
		ExpectContinueTimeout: time.Second,
		MaxIdleConnsPerHost:   32,
		IdleConnTimeout:       30 * time.Second,
		DisableCompression:    true,
	}, nil
}

// errorResponse is what a store said when it refused a request. S3 and Azure use the same XML.
type errorResponse struct {
	XMLName xml.Name `xml:"Error"`
	Code    string
	Message string
	Region  string

	status          int
	text            string        // the beginning of a body that is not the XML of a store
	date            time.Time     // the store's clock; zero if unknown
	storeClockAhead time.Duration // of the store's clock
}

// callState is the state that the requests of one operation share. It travels through the clients in the context.
type callState struct {
	stallTimeout time.Duration
	isListing    bool
	// refusal and connectionErr are those of the last request that came to an end. The clients drop parts of both.
	refusal       *errorResponse
	connectionErr error
}

type callKey struct{}

var errStalled = errors.New("stalled")

// stallDetector aborts a request on which no byte moves, and notes its outcome in the [callState].
type stallDetector struct{ next http.RoundTripper }

// RoundTrip sends a request under a watchdog timer. Every read of the request's or the response's body restarts that
// timer, and the request is canceled when it fires.
func (d stallDetector) RoundTrip(request *http.Request) (*http.Response, error) {
	call, ok := request.Context().Value(callKey{}).(*callState)
	if !ok {
		call = &callState{stallTimeout: defaultLimits.stallTimeout}
	}

	callerCtx := request.Context()
	ctx, cancel := context.WithCancelCause(callerCtx)
	watchdog := time.AfterFunc(call.stallTimeout, func() { cancel(errStalled) })

	request = request.Clone(ctx)
	body := &requestBody{ReadCloser: request.Body, onProgress: func() { watchdog.Reset(call.stallTimeout) }}
	if request.Body != nil && request.Body != http.NoBody {
		request.Body = body
	}

	const largeBodyBytes = 1 << 20
	if request.ContentLength > largeBodyBytes {
		// The store can then refuse before the body is sent. A later refusal can look like a broken connection.
		request.Header.Set("Expect", "100-continue")
	}

	// Send the request, and record its outcome in call, from which errors are explained later.
	resp, err := d.next.RoundTrip(request)
	// After a failure, this also blocks further reads of the request's body, which the client rewinds for a retry.
	body.stopWatching(err != nil || resp.StatusCode >= 300)
	watchdog.Stop()

	if err != nil {
		if errors.Is(context.Cause(ctx), errStalled) {
			err = errStalled
		}

		if callerCtx.Err() == nil {
			call.refusal = nil
			call.connectionErr = err
		}

		cancel(nil)

		return nil, err
	}

	call.refusal = nil
	call.connectionErr = nil

	resp.Body = &responseBody{ReadCloser: resp.Body, ctx: ctx, cancel: cancel, watchdog: watchdog, call: call}
	if resp.StatusCode >= 300 {
		//nolint:forbidigo // compared with the clock that the clients sign with
		call.refusal = readErrorResponse(resp, time.Now())
	} else if call.isListing && !request.URL.Query().Has("location") {
		// The client's request for the bucket's location is exempt, because it returns no listing.
		return requireListing(resp), nil
	}

	return resp, nil
}

var listingStart = regexp.MustCompile(`<(\w+:)?(List|Enumeration)`)

// requireListing replaces the body of a response with invalid XML, unless it begins like a listing of objects. The
// stores' clients would otherwise take any web page for an empty listing.
func requireListing(resp *http.Response) *http.Response {
	buffered := bufio.NewReader(resp.Body)
	var body io.Reader = buffered
	if head, _ := buffered.Peek(1 << 10); !listingStart.Match(head) { // The body records a failed read.
		body = strings.NewReader("<")
	}

	resp.Body = struct {
		io.Reader
		io.Closer
	}{Reader: body, Closer: resp.Body}

	return resp
}

// readErrorResponse parses the response to a refused request. It leaves the body readable for the client.
func readErrorResponse(resp *http.Response, now time.Time) *errorResponse {
	body, _ := io.ReadAll(io.LimitReader(resp.Body, 64<<10)) // the status is enough if the body is cut short
	_ = resp.Body.Close()

	resp.Body = io.NopCloser(bytes.NewReader(body))
	response := &errorResponse{status: resp.StatusCode}
	if xml.Unmarshal(body, response) != nil {
		response.text = string(body[:min(len(body), 1<<10)])
	}

	response.Code = cmp.Or(response.Code, resp.Header.Get("X-Ms-Error-Code"), resp.Header.Get("X-Minio-Error-Code"))
	response.Region = cmp.Or(response.Region, resp.Header.Get("X-Amz-Bucket-Region"))
	if date, err := http.ParseTime(resp.Header.Get("Date")); err == nil {
		response.date = date
		response.storeClockAhead = date.Sub(now)
	}

	return response
}

// requestBody calls onProgress after each read, so that an upload that advances does not count as stalled.
type requestBody struct {
	io.ReadCloser
	mu         sync.Mutex
	onProgress func()
	failed     bool
}

// Read reads from the body and reports progress. It fails once the request has failed.
func (b *requestBody) Read(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()

	if b.failed {
		return 0, io.ErrClosedPipe
	}

	n, err := b.ReadCloser.Read(p)
	b.onProgress()

	return n, err
}

// stopWatching ends the calls of onProgress. If the request has failed, further reads fail too: net/http can still read
// the body of a failed request while the client rewinds it for a retry.
func (b *requestBody) stopWatching(failed bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.onProgress = func() {}
	b.failed = failed
}

// responseBody runs the watchdog only during a read, so a slow consumer is no stall.
type responseBody struct {
	io.ReadCloser
	ctx      context.Context
	cancel   context.CancelCauseFunc
	watchdog *time.Timer
	call     *callState
}

// Read reads from the body while the watchdog timer runs. It records a broken or stalled connection in b.call, so that
// the failure can be explained later.
func (b *responseBody) Read(p []byte) (int, error) {
	b.watchdog.Reset(b.call.stallTimeout)
	n, err := b.ReadCloser.Read(p)
	b.watchdog.Stop()

	if err != nil && !errors.Is(err, io.EOF) {
		if errors.Is(context.Cause(b.ctx), errStalled) {
			err = errStalled
		}

		b.call.connectionErr = err
	}

	return n, err
}

func (b *responseBody) Close() error {
	defer b.cancel(nil)
	return b.ReadCloser.Close()
}
