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

// maxObjects bounds that list.
const maxObjects = 16 << 20

// ObjectsRequest asks for a list that is newer than the one at hand.
type ObjectsRequest struct {
	// Epoch is the highest one that the speaker knows.
	Epoch int64
	// Revision of the list that it has carried out; empty when there is none.
	Revision string
	// Fresh asks for a list that is read now.
	Fresh bool
}

// handleObjects answers a replica. The list holds password hashes: not even the controller gets it.
func (s *Server) handleObjects(w http.ResponseWriter, r *http.Request) {
	who := s.authorizeCaller(w, r)
	if who == "" {
		return
	}

	if who == ControllerName {
		writeError(w, http.StatusForbidden, errors.New("only replicas of the group may ask for its server objects"))
		return
	}

	epoch, err := strconv.ParseInt(r.URL.Query().Get("epoch"), 10, 64)
	if err != nil {
		writeError(w, http.StatusBadRequest, errors.New("objects: epoch is not a number"))
		return
	}

	list, err := s.Handler.Objects(r.Context(), who, ObjectsRequest{
		Epoch:    epoch,
		Revision: r.URL.Query().Get("revision"),
		Fresh:    r.URL.Query().Has("fresh"),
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

// Follower asks one manager again and again, on one connection. It is not for concurrent use.
type Follower struct {
	Client    *Client
	peer      Peer
	transport *http.Transport
}

// Close ends the connection.
func (f *Follower) Close() {
	if f.transport != nil {
		f.transport.CloseIdleConnections()
		f.transport = nil
	}
}

// Objects gives the manager's list, or nil when it is still that of r. After an error the next call connects again.
func (f *Follower) Objects(ctx context.Context, peer Peer, r ObjectsRequest) (list []byte, err error) {
	if f.transport == nil || f.peer != peer {
		f.Close()
		f.peer, f.transport = peer, &http.Transport{MaxIdleConns: 1, DialTLSContext: f.Client.newDialer(peer)}
	}

	list, err = f.requestObjects(ctx, peer, r)
	if err != nil {
		f.Close()
		return nil, fmt.Errorf("ask the manager of %s (%s): %w", peer.Name, PathObjects, err)
	}

	return list, nil
}

func (f *Follower) requestObjects(ctx context.Context, peer Peer, r ObjectsRequest) ([]byte, error) {
	query := url.Values{"epoch": {strconv.FormatInt(r.Epoch, 10)}, "revision": {r.Revision}}
	if r.Fresh {
		query.Set("fresh", "true")
	}

	req, err := http.NewRequestWithContext(
		ctx, http.MethodGet, "https://"+peer.Name+PathObjects+"?"+query.Encode(), http.NoBody,
	)
	if err != nil {
		return nil, err
	}

	resp, err := f.transport.RoundTrip(req)
	if err != nil {
		return nil, err
	}

	defer func() { _ = resp.Body.Close() }()

	b, err := io.ReadAll(io.LimitReader(resp.Body, maxObjects+1))
	switch {
	case err != nil:
		return nil, err
	case len(b) > maxObjects:
		return nil, fmt.Errorf("the list is longer than %d bytes", maxObjects)
	case resp.StatusCode == http.StatusNoContent:
		return nil, nil
	case resp.StatusCode == http.StatusOK:
		return b, nil
	}

	var no errorBody
	if json.Unmarshal(bytes.TrimSpace(b), &no) != nil || no.Error == "" {
		no.Error = "no reason given"
	}

	return nil, &StatusError{Status: resp.StatusCode, Message: no.Error}
}
