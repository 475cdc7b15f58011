package clitest

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/remotecommand"
	"k8s.io/streaming/pkg/httpstream"
	"k8s.io/streaming/pkg/httpstream/spdy"
)

// Program stands for a command in a pod. Its error is written to standard error.
type Program func(ctx context.Context, stdin io.Reader, stdout io.Writer) error

// Exec makes a program answer pods/exec of a pod, over SPDY and with all three streams.
func (a *API) Exec(pod string, p Program) {
	a.mu.Lock()
	defer a.mu.Unlock()

	if a.programs == nil {
		a.programs = map[string]Program{}
	}

	a.programs[pod] = p
}

// serveExec handles pods/exec by running the program that the test has registered for the pod.
func (a *API) serveExec(w http.ResponseWriter, r *http.Request, c call) {
	a.mu.Lock()
	program := a.programs[c.Name]
	a.mu.Unlock()

	if program == nil {
		writeError(w, apierrors.NewNotFound(schema.GroupResource{Resource: "pods"}, c.Name))
		return
	}

	if _, err := httpstream.Handshake(r, w, []string{remotecommand.StreamProtocolV4Name}); err != nil {
		return
	}

	type opened struct {
		httpstream.Stream
		replied <-chan struct{}
	}
	const count = 4
	arrivals := make(chan opened, count)
	streams := map[string]httpstream.Stream{}

	conn := spdy.NewResponseUpgrader().UpgradeResponse(w, r, func(s httpstream.Stream, replied <-chan struct{}) error {
		arrivals <- opened{Stream: s, replied: replied}
		return nil
	})
	if conn == nil {
		return
	}

	defer conn.Close()

	for len(streams) < count {
		select {
		case s := <-arrivals:
			<-s.replied
			streams[s.Headers().Get(corev1.StreamType)] = s.Stream
		case <-conn.CloseChan():
			return
		}
	}

	result := metav1.Status{Status: metav1.StatusSuccess}
	if err := program(
		context.WithoutCancel(r.Context()), streams[corev1.StreamTypeStdin], streams[corev1.StreamTypeStdout],
	); err != nil {
		fmt.Fprint(streams[corev1.StreamTypeStderr], err)
		result = metav1.Status{Status: metav1.StatusFailure, Message: "command terminated with exit code 1"}
	}

	_ = json.NewEncoder(streams[corev1.StreamTypeError]).Encode(result) // the client may be gone
	for _, s := range streams {
		_ = s.Close()
	}

	_, _ = io.Copy(io.Discard, streams[corev1.StreamTypeStdin])
}
