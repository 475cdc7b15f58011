//go:build linux

package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"slices"
	"strings"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/envtest"
)

// auditedUsers are in the order of the report's tables.
var auditedUsers = []user{userController, userManagers, userKubernetes}

const auditPolicy = `{"apiVersion": "audit.k8s.io/v1", "kind": "Policy",
	"omitStages": ["RequestReceived", "ResponseStarted"], "rules": [{"level": "Metadata", "users": %s}]}`

// auditLog is the file in which the API server lists the requests of auditedUsers. Its metrics would tell neither who
// has sent a request, nor when, nor for which group.
type auditLog string

// request is an entry of the audit log.
type request struct {
	Verb string `json:"verb"`
	URI  string `json:"requestURI"`
	User struct {
		Name user `json:"username"`
	} `json:"user"`
	Object struct {
		Resource    string `json:"resource"`
		Subresource string `json:"subresource"`
		Namespace   string `json:"namespace"`
		Name        string `json:"name"`
	} `json:"objectRef"`
	Response struct {
		Code int `json:"code"`
	} `json:"responseStatus"`
	ReceivedAt time.Time `json:"requestReceivedTimestamp"`
	AnsweredAt time.Time `json:"stageTimestamp"`
}

// kind returns "verb resource/subresource".
func (r *request) kind() string {
	return r.Verb + " " + path.Join(r.Object.Resource, r.Object.Subresource)
}

// enable makes an API server that has not started yet write this log.
func (a auditLog) enable(server *envtest.APIServer) error {
	const neverRotateMiB = "100000"

	users, err := json.Marshal(auditedUsers)
	if err != nil {
		return err
	}

	policyFile := string(a) + ".policy"
	server.Configure().
		Set("audit-policy-file", policyFile).
		Set("audit-log-path", string(a)).
		Set("audit-log-maxsize", neverRotateMiB)

	return os.WriteFile(policyFile, fmt.Appendf(nil, auditPolicy, users), 0o600)
}

// follow returns a function that reads the requests that were answered since now, in the order of their arrival.
func (a auditLog) follow() func() ([]*request, error) {
	start, errStart := os.Stat(string(a))

	return func() ([]*request, error) {
		if errStart != nil {
			return nil, errStart
		}

		return a.readFrom(start.Size())
	}
}

func (a auditLog) readFrom(offset int64) ([]*request, error) {
	file, err := os.Open(string(a))
	if err != nil {
		return nil, err
	}

	defer file.Close()

	_, errSeek := file.Seek(offset, io.SeekStart)

	text, errRead := io.ReadAll(file)
	if err := errors.Join(errSeek, errRead); err != nil {
		return nil, err
	}

	var requests []*request
	for line := range strings.Lines(string(text)) {
		// The API server may have been in the middle of the first and of the last line.
		if !strings.HasPrefix(line, `{"kind":"Event"`) || !strings.HasSuffix(line, "\n") {
			continue
		}

		r := &request{}
		if err := json.Unmarshal([]byte(line), r); err != nil {
			return nil, fmt.Errorf("read the audit log: %w", err)
		}

		requests = append(requests, r)
	}

	slices.SortFunc(requests, func(a, b *request) int { return a.ReceivedAt.Compare(b.ReceivedAt) })

	return requests, nil
}
