package clitest

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"sync"

	"github.com/gorilla/websocket"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	constants "k8s.io/apimachinery/pkg/util/portforward"
	"k8s.io/client-go/tools/portforward"
	"k8s.io/streaming/pkg/httpstream"
	"k8s.io/streaming/pkg/httpstream/spdy"
)

// serveForward is the kubelet's end of a port-forward: a pair of streams, one for
// data and one for an error text, for each connection.
func (a *API) serveForward(w http.ResponseWriter, r *http.Request, c call) {
	a.mu.Lock()
	address, ok := a.forwards[c.Name]
	a.mu.Unlock()

	if !ok {
		writeError(w, apierrors.NewNotFound(schema.GroupResource{Resource: "pods"}, c.Name))
		return
	}

	conn := upgradeForward(w, r, newRelayHandler(address))
	if conn == nil {
		return
	}

	defer conn.Close()

	select {
	case <-conn.CloseChan():
	case <-r.Context().Done():
	}
}

// upgradeForward upgrades the connection as an API server does, to SPDY or to SPDY within a WebSocket. It returns nil
// if the upgrade fails, in which case the client has already received the error.
func upgradeForward(w http.ResponseWriter, r *http.Request, streams httpstream.NewStreamHandler) httpstream.Connection {
	if websocket.IsWebSocketUpgrade(r) {
		upgrader := websocket.Upgrader{Subprotocols: []string{constants.WebsocketsSPDYTunnelingPortForwardV1}}

		socket, err := upgrader.Upgrade(w, r, nil)
		if err != nil {
			return nil
		}

		conn, err := spdy.NewServerConnection(portforward.NewTunnelingConnection("server", socket), streams)
		if err != nil {
			_ = socket.Close()
			return nil
		}

		return conn
	}

	if _, err := httpstream.Handshake(r, w, []string{portforward.PortForwardProtocolV1Name}); err != nil {
		return nil
	}

	return spdy.NewResponseUpgrader().UpgradeResponse(w, r, streams)
}

// newRelayHandler returns a handler for the streams of a port-forward, which relays each connection to a TCP address.
func newRelayHandler(address string) httpstream.NewStreamHandler {
	var mu sync.Mutex
	failures := map[string]httpstream.Stream{}

	return func(s httpstream.Stream, _ <-chan struct{}) error {
		id := s.Headers().Get(corev1.PortForwardRequestIDHeader)
		mu.Lock()
		defer mu.Unlock()

		if s.Headers().Get(corev1.StreamType) == corev1.StreamTypeError {
			failures[id] = s
			return nil
		}

		go relayStream(address, s, failures[id])

		return nil
	}
}

// relayStream copies both ways until either end is closed.
func relayStream(address string, data, failure httpstream.Stream) {
	defer data.Close()

	if failure != nil {
		defer failure.Close()
	}

	target, err := net.Dial("tcp", address)
	if err != nil {
		if failure != nil {
			fmt.Fprintf(failure, "dial %s: %v", address, err)
		}

		return
	}

	defer target.Close()
	go func() {
		_, _ = io.Copy(target, data) // the other direction reports the end
		_ = target.(*net.TCPConn).CloseWrite()
	}()
	_, _ = io.Copy(data, target)
}
