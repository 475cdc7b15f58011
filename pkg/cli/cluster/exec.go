package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/kubernetes"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/remotecommand"
	"k8s.io/streaming/pkg/httpstream"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/upload"
)

// managerProgram is where the init container has put this program.
const managerProgram = "/controller/kubectl-mssql"

// ErrExecForbidden means that the user may not start the receiver of an upload.
var ErrExecForbidden = errors.New("you are not allowed to create pods/exec")

// Receiver returns the function that runs the receiver of an upload in a pod. It tries SPDY first, which the API server
// passes on without translating it, and then WebSockets, which some gateways require.
func Receiver(config *rest.Config, namespace, pod string) upload.Exec {
	return func(ctx context.Context, stdin io.Reader, stdout io.Writer) error {
		clientset, err := kubernetes.NewForConfig(config)
		if err != nil {
			return err
		}

		options := &corev1.PodExecOptions{
			Container: v1alpha1.ContainerName,
			Command:   []string{managerProgram, "instance", "receive"},
			Stdin:     true,
			Stdout:    true,
			Stderr:    true,
		}
		target := clientset.CoreV1().RESTClient().Post().Resource("pods").
			Namespace(namespace).
			Name(pod).
			SubResource("exec").
			VersionedParams(options, clientgoscheme.ParameterCodec).
			URL()

		overSPDY, spdyErr := remotecommand.NewSPDYExecutor(config, http.MethodPost, target)

		overWebSocket, err := remotecommand.NewWebSocketExecutor(config, http.MethodGet, target.String())
		err = errors.Join(spdyErr, err)
		if err != nil {
			return err
		}

		input := &watchedReader{Reader: stdin}
		stderr := &firstWrite{}

		streams := remotecommand.StreamOptions{Stdin: input, Stdout: stdout, Stderr: stderr}
		err = overSPDY.StreamWithContext(ctx, streams)
		if err == nil || isForbidden(err) {
			return explainExec(err, stderr.text.Load())
		}

		// A second attempt is safe only if the first has consumed no input and the receiver has printed no error.
		started := input.used.Load() || stderr.text.Load() != nil
		if !started && ctx.Err() == nil {
			webSocketErr := overWebSocket.StreamWithContext(ctx, streams)
			// If WebSockets are merely unsupported, the first error says more.
			if !httpstream.IsUpgradeFailure(webSocketErr) ||
				isForbidden(webSocketErr) {
				err = webSocketErr
			}
		}

		return explainExec(err, stderr.text.Load())
	}
}

// isForbidden reports whether the API server denied the request. It reads the message, because the error of a
// connection upgrade has no type.
func isForbidden(err error) bool { return strings.Contains(err.Error(), "is forbidden") }

// explainExec adds the cause to the error of an exec. stderr is the receiver's first error output, or nil.
func explainExec(err error, stderr *string) error {
	switch {
	case err == nil:
		return nil
	case stderr != nil && strings.Contains(*stderr, `unknown command "receive"`):
		return ErrOldManager
	case stderr != nil:
		return fmt.Errorf("%w: %.500s", err, strings.TrimSpace(*stderr))
	case isForbidden(err):
		return fmt.Errorf("%w: %w", ErrExecForbidden, err)
	}

	return err
}

// watchedReader records whether a connection has begun to read.
type watchedReader struct {
	io.Reader
	used atomic.Bool
}

func (r *watchedReader) Read(p []byte) (int, error) {
	r.used.Store(true)
	return r.Reader.Read(p)
}

// firstWrite keeps the first text, and can be read while a connection still writes.
type firstWrite struct{ text atomic.Pointer[string] }

func (w *firstWrite) Write(p []byte) (int, error) {
	text := string(p)
	w.text.CompareAndSwap(nil, &text)

	return len(p), nil
}
