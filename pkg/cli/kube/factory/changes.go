package factory

import (
	"net/http"
	"strings"
	"sync/atomic"
)

// MayHaveChanged reports whether this factory, or one from [Kube.Other], has sent a request that can change something.
func (k *Kube) MayHaveChanged() bool { return k.changeSent.Load() }

// changeRecorder is a transport that notes a request that can change something. It does so before it sends the request,
// because one that is cut off can still take effect.
type changeRecorder struct {
	next       http.RoundTripper
	changeSent *atomic.Bool
}

// RoundTrip implements http.RoundTripper.
func (c changeRecorder) RoundTrip(request *http.Request) (*http.Response, error) {
	if canChange(request) {
		c.changeSent.Store(true)
	}

	return c.next.RoundTrip(request)
}

// WrappedRoundTripper lets client-go find the underlying transport.
func (c changeRecorder) WrappedRoundTripper() http.RoundTripper { return c.next }

// canChange reports whether a request can change something in the cluster or in a server.
func canChange(request *http.Request) bool {
	path := request.URL.Path
	isReview := strings.Contains(path, "/apis/authorization.k8s.io/") ||
		strings.Contains(path, "/apis/authentication.k8s.io/")

	switch {
	case strings.HasSuffix(path, "/portforward"), strings.HasSuffix(path, "/exec"): // These can carry anything.
		return true
	case isReview, request.URL.Query().Has("dryRun"):
		return false
	}

	return request.Method != http.MethodGet
}
