package apiserver

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

const pods = "/api/v1/namespaces/shop/pods"

// countingServer is a transport behind a cache. It has every object but the one called "missing".
type countingServer struct {
	cached http.RoundTripper
	reads  int
	// during runs once, while the next request is under way, and its error ends that request.
	during func() error
}

func newCountingServer() *countingServer {
	server := &countingServer{}
	server.cached = new(ReadCache).Wrap(server)

	return server
}

func (s *countingServer) RoundTrip(request *http.Request) (*http.Response, error) {
	if during := s.during; during != nil {
		s.during = nil

		if err := during(); err != nil {
			return nil, err
		}
	}

	if request.Method == http.MethodGet {
		s.reads++
	}

	recorder := httptest.NewRecorder()
	if strings.HasSuffix(request.URL.Path, "/missing") {
		recorder.WriteHeader(http.StatusNotFound)
	}

	return recorder.Result(), nil
}

func (s *countingServer) send(method, path string) {
	s.sendWith(method, path, http.Header{"Authorization": {"Bearer token"}})
}

func (s *countingServer) sendWith(method, path string, header http.Header) {
	request := httptest.NewRequest(method, path, nil)
	request.Header = header

	if response, err := s.cached.RoundTrip(request); err == nil {
		response.Body.Close()
	}
}

func TestReadCache_AsksAgainOnlyAfterAWriteThatCanChangeTheAnswer(t *testing.T) {
	const budget = "/apis/policy/v1/namespaces/shop/poddisruptionbudgets/a"

	for name, c := range map[string]struct {
		read, method, written string
		asksAgain             bool
	}{
		"the object":          {read: pods + "/a", method: "PATCH", written: pods + "/a", asksAgain: true},
		"its subresource":     {read: pods + "/a", method: "POST", written: pods + "/a/binding", asksAgain: true},
		"all objects":         {read: pods + "/a", method: "DELETE", written: pods, asksAgain: true},
		"a missing object":    {read: pods + "/missing", method: "POST", written: pods, asksAgain: true},
		"an item of a list":   {read: pods + "?labelSelector=x", method: "PUT", written: pods + "/a", asksAgain: true},
		"a node":              {read: "/api/v1/nodes", method: "PUT", written: "/api/v1/nodes/a", asksAgain: true},
		"a watch":             {read: pods + "?watch=true", method: "PUT", written: budget, asksAgain: true},
		"all namespaces":      {read: "/api/v1/pods", method: "PUT", written: pods + "/a", asksAgain: true},
		"an eviction":         {read: budget, method: "POST", written: pods + "/a/eviction", asksAgain: true},
		"another object":      {read: pods + "/a", method: "PATCH", written: pods + "/b"},
		"another, new object": {read: pods + "/a", method: "POST", written: pods},
		"another namespace":   {read: pods, method: "POST", written: "/api/v1/namespaces/bank/pods"},
	} {
		t.Run(name, func(t *testing.T) {
			server := newCountingServer()

			server.send("GET", c.read)
			server.send(c.method, c.written)
			server.send("GET", c.read)

			if askedAgain := server.reads == 2; askedAgain != c.asksAgain {
				t.Errorf("asked again: %t, want %t", askedAgain, c.asksAgain)
			}
		})
	}
}

func TestReadCache_KeepsNoAnswerThatAWriteMayHaveOvertaken(t *testing.T) {
	for name, overlap := range map[string]func(*countingServer){
		"a write during the read": func(s *countingServer) {
			s.during = func() error { s.send("PUT", pods+"/a"); return nil }
			s.send("GET", pods+"/a")
		},
		"a read during the write": func(s *countingServer) {
			s.during = func() error { s.send("GET", pods+"/a"); return nil }
			s.send("PUT", pods+"/a")
		},
		"a write without an answer": func(s *countingServer) {
			s.during = func() error { return errors.New("timeout") }
			s.send("PUT", pods+"/a")
			s.send("GET", pods+"/a")
		},
	} {
		t.Run(name, func(t *testing.T) {
			server := newCountingServer()

			overlap(server)
			server.send("GET", pods+"/a")

			if server.reads != 2 {
				t.Errorf("%d reads reached the server, want 2", server.reads)
			}
		})
	}
}

func TestReadCache_LeavesTheRightsOfOtherUsersToTheServer(t *testing.T) {
	server := newCountingServer()

	server.send("GET", pods)
	server.sendWith("GET", pods, http.Header{})
	server.sendWith("GET", pods, http.Header{"Authorization": {"Bearer token"}, "Impersonate-User": {"pod"}})

	if server.reads != 3 {
		t.Errorf("%d reads reached the server, want 3", server.reads)
	}
}
