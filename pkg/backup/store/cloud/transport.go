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

func newTransport(ca string, getenv func(string) string) (*http.Transport, error) {
	config := &tls.Config{MinVersion: tls.VersionTLS12}
	if ca != "" {
		pem, err := store.ReadCA("the CA of the store", ca)
		if err != nil {
			return nil, err
		}

		if config.RootCAs, err = x509.SystemCertPool(); err != nil {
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
			if isOnNode(r.URL.Hostname()) {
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

	status     int
	text       string        // the beginning of a body that is not the XML of a store
	date       time.Time     // the store's clock; zero if unknown
	clockAhead time.Duration // of the store's clock
}

// callState is the state that the requests of one operation share. It travels through the clients in the context.
type callState struct {
	stallTimeout time.Duration
	isListing    bool
	// refusal and failure are those of the last request that came to an end. The clients drop parts of both.
	refusal *errorResponse
	failure error
}

type callKey struct{}

var errStalled = errors.New("stalled")

// stallDetector aborts a request on which no byte moves, and notes its outcome in the [call].
type stallDetector struct{ next http.RoundTripper }

func (w stallDetector) RoundTrip(r *http.Request) (*http.Response, error) {
	c, ok := r.Context().Value(callKey{}).(*callState)
	if !ok {
		c = &callState{stallTimeout: defaultLimits.stallTimeout}
	}

	caller := r.Context()
	ctx, cancel := context.WithCancelCause(caller)
	watchdog := time.AfterFunc(c.stallTimeout, func() { cancel(errStalled) })

	r = r.Clone(ctx)
	sent := &requestBody{ReadCloser: r.Body, onProgress: func() { watchdog.Reset(c.stallTimeout) }}
	if r.Body != nil && r.Body != http.NoBody {
		r.Body = sent
	}

	if r.ContentLength > 1<<20 {
		// Otherwise a refusal can look like a broken connection.
		r.Header.Set("Expect", "100-continue")
	}

	resp, err := w.next.RoundTrip(r)
	sent.stopWatching(err != nil || resp.StatusCode >= 300)
	watchdog.Stop()

	if err != nil {
		if errors.Is(context.Cause(ctx), errStalled) {
			err = errStalled
		}

		if caller.Err() == nil {
			c.refusal = nil
			c.failure = err
		}

		cancel(nil)

		return nil, err
	}

	c.refusal = nil

	c.failure = nil
	resp.Body = &responseBody{ReadCloser: resp.Body, ctx: ctx, cancel: cancel, watchdog: watchdog, call: c}
	if resp.StatusCode >= 300 {
		//nolint:forbidigo // compared with the clock that the clients sign with
		c.refusal = readErrorResponse(resp, time.Now())
	} else if c.isListing && !r.URL.Query().Has("location") {
		return requireListing(resp), nil
	}

	return resp, nil
}

var listingStart = regexp.MustCompile(`<(\w+:)?(List|Enumeration)`)

// requireListing makes the body unreadable unless it is a listing. The clients take any web page for an empty one.
func requireListing(resp *http.Response) *http.Response {
	buffered := bufio.NewReader(resp.Body)
	var body io.Reader = buffered
	if head, _ := buffered.Peek(1 << 10); !listingStart.Match(head) { // the call has the error of the read
		body = strings.NewReader("<")
	}

	resp.Body = struct {
		io.Reader
		io.Closer
	}{Reader: body, Closer: resp.Body}

	return resp
}

// readErrorResponse leaves the body readable for the client.
func readErrorResponse(resp *http.Response, now time.Time) *errorResponse {
	body, _ := io.ReadAll(io.LimitReader(resp.Body, 64<<10)) // the status is enough if the body is cut short
	_ = resp.Body.Close()

	resp.Body = io.NopCloser(bytes.NewReader(body))
	a := &errorResponse{status: resp.StatusCode}
	if xml.Unmarshal(body, a) != nil {
		a.text = string(body[:min(len(body), 1<<10)])
	}

	a.Code = cmp.Or(a.Code, resp.Header.Get("X-Ms-Error-Code"), resp.Header.Get("X-Minio-Error-Code"))
	a.Region = cmp.Or(a.Region, resp.Header.Get("X-Amz-Bucket-Region"))
	if date, err := http.ParseTime(resp.Header.Get("Date")); err == nil {
		a.date = date
		a.clockAhead = date.Sub(now)
	}

	return a
}

type requestBody struct {
	io.ReadCloser
	mu         sync.Mutex
	onProgress func()
	failed     bool
}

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

// stopWatching ends the watch. net/http can still read the body of a failed request, while the client
// rewinds it for a retry.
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

func (b *responseBody) Read(p []byte) (int, error) {
	b.watchdog.Reset(b.call.stallTimeout)
	n, err := b.ReadCloser.Read(p)
	b.watchdog.Stop()

	if err != nil && !errors.Is(err, io.EOF) {
		if errors.Is(context.Cause(b.ctx), errStalled) {
			err = errStalled
		}

		b.call.failure = err
	}

	return n, err
}

func (b *responseBody) Close() error {
	defer b.cancel(nil)
	return b.ReadCloser.Close()
}
