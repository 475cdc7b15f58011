package managerapi

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
)

// PathObjects gives the server objects that a group does not copy by itself, its logins above all.
const PathObjects = "/v1/objects"

// PathFinalObjects gives the same list of a former primary, read after its clients were disconnected. Releases before
// 0.8.0 lack it.
const PathFinalObjects = "/v1/objects/final"

// maxObjects bounds that list.
const maxObjects = 16 << 20

// ObjectsRequest asks for a list that is newer than the one that the caller has.
type ObjectsRequest struct {
	// Epoch is the highest one that the caller knows.
	Epoch int64
	// Revision is that of the list which the caller has applied, or empty if there is none.
	Revision string
	// Fresh asks for a list that is read now.
	Fresh bool
	// Final asks for the list of [PathFinalObjects].
	Final bool
}

// route returns the method and the path of the request.
func (r ObjectsRequest) route() (method, path string) {
	if r.Final {
		return http.MethodPost, PathFinalObjects
	}

	return http.MethodGet, PathObjects
}

// handleObjects sends the list of server objects to a replica. The list holds password hashes, so not even the
// controller gets it.
func (s *Server) handleObjects(w http.ResponseWriter, r *http.Request) {
	caller := s.authorizeCaller(w, r)
	if caller == "" {
		return
	}

	if caller == ControllerName {
		writeError(w, http.StatusForbidden, errors.New("only replicas of the group may ask for its server objects"))
		return
	}

	epoch, err := strconv.ParseInt(r.URL.Query().Get("epoch"), 10, 64)
	if err != nil {
		writeError(w, http.StatusBadRequest, errors.New("objects: epoch is not a number"))
		return
	}

	list, err := s.Handler.Objects(r.Context(), caller, ObjectsRequest{
		Epoch:    epoch,
		Revision: r.URL.Query().Get("revision"),
		Fresh:    r.URL.Query().Has("fresh"),
		Final:    r.URL.Path == PathFinalObjects,
	})
	switch {
	case err != nil:
		writeError(w, http.StatusServiceUnavailable, err)
	case list == nil:
		w.WriteHeader(http.StatusNoContent)
	default:
		w.Header().Set("Content-Type", "application/json")
		_, _ = w.Write(list) // the connection is gone when this fails
	}
}

// ObjectsClient repeatedly requests the server objects of one manager, on one connection. It is not safe
// for concurrent use.
type ObjectsClient struct {
	Client    *Client
	peer      Peer
	transport *http.Transport
}

// Close ends the connection.
func (c *ObjectsClient) Close() {
	if c.transport != nil {
		c.transport.CloseIdleConnections()
		c.transport = nil
	}
}

// Objects returns the manager's list, or nil if request.Revision is still current. After an error the next call
// connects again.
func (c *ObjectsClient) Objects(ctx context.Context, peer Peer, request ObjectsRequest) (list []byte, err error) {
	if c.transport == nil || c.peer != peer {
		c.Close()
		c.peer = peer
		c.transport = &http.Transport{MaxIdleConns: 1, DialTLSContext: c.Client.newDialer(peer)}
	}

	list, err = c.requestObjects(ctx, peer, request)
	if err != nil {
		c.Close()
		_, path := request.route()

		return nil, fmt.Errorf("ask the manager of %s (%s): %w", peer.Name, path, err)
	}

	return list, nil
}

// requestObjects sends one request for the list of server objects. It returns the list as JSON, or nil if the caller's
// revision is still current.
func (c *ObjectsClient) requestObjects(ctx context.Context, peer Peer, request ObjectsRequest) ([]byte, error) {
	query := url.Values{"epoch": {strconv.FormatInt(request.Epoch, 10)}, "revision": {request.Revision}}
	if request.Fresh {
		query.Set("fresh", "true")
	}

	method, path := request.route()

	req, err := http.NewRequestWithContext(ctx, method, "https://"+peer.Name+path+"?"+query.Encode(), http.NoBody)
	if err != nil {
		return nil, err
	}

	resp, err := c.transport.RoundTrip(req)
	if err != nil {
		return nil, err
	}

	defer func() { _ = resp.Body.Close() }()

	body, err := io.ReadAll(io.LimitReader(resp.Body, maxObjects+1))
	switch {
	case err != nil:
		return nil, err
	case len(body) > maxObjects:
		return nil, fmt.Errorf("the list is longer than %d bytes", maxObjects)
	case resp.StatusCode == http.StatusNoContent:
		return nil, nil
	case resp.StatusCode == http.StatusOK:
		return body, nil
	}

	var failure errorBody
	if json.Unmarshal(bytes.TrimSpace(body), &failure) != nil || failure.Error == "" {
		failure.Error = "no reason given"
	}

	return nil, &StatusError{Status: resp.StatusCode, Message: failure.Error}
}
