package controller

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"syscall"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/rest"
)

// ErrLeadershipLost means that this process was the leader and has lost the leader Lease, so another one may be
// leading. The caller must restart the process.
var ErrLeadershipLost = errors.New("the leader Lease could not be renewed in time")

const (
	// apiRetryInterval is the delay between requests to an API server that does not respond.
	apiRetryInterval  = time.Second
	apiRequestTimeout = 3 * time.Second
)

// awaitAPI blocks until the API server responds. Meanwhile it serves the kubelet's probes, so that the container stays
// alive. If the process exited instead, the kubelet's restart back-off could keep it down for minutes, just when the
// API server returns and a failover is due.
func awaitAPI(ctx context.Context, cfg *rest.Config, healthAddress string, log logr.Logger) error {
	cfg = rest.CopyConfig(cfg)
	cfg.Timeout = apiRequestTimeout

	client, err := discovery.NewDiscoveryClientForConfig(cfg)
	if err != nil {
		return fmt.Errorf("reach the API server: %w", err)
	}

	if _, err = client.ServerVersion(); err == nil {
		return nil
	}

	log.Info("Waiting for the API server", "error", err.Error())

	stop, err := serveUnreadyProbes(ctx, healthAddress, "the API server does not respond")
	if err != nil {
		return err
	}

	defer stop()

	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(apiRetryInterval): //nolint:forbidigo // before there is anything whose clock could be injected
		}

		if _, err := client.ServerVersion(); err == nil {
			return nil
		}
	}
}

// serveUnreadyProbes serves the kubelet's probes until stop is called: liveness succeeds, and readiness fails with the
// text why. It serves nothing if the address is empty or "0".
func serveUnreadyProbes(ctx context.Context, address, why string) (stop func(), err error) {
	if address == "" || address == "0" {
		return func() {}, nil
	}

	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", address)
	if err != nil {
		return nil, fmt.Errorf("listen for probes: %w", err)
	}

	mux := http.NewServeMux()
	mux.HandleFunc("GET /healthz", func(http.ResponseWriter, *http.Request) {})
	mux.HandleFunc("GET /readyz", func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, why, http.StatusServiceUnavailable)
	})
	srv := &http.Server{Handler: mux, ReadHeaderTimeout: apiRequestTimeout}
	done := make(chan struct{})
	go func() {
		defer close(done)
		_ = srv.Serve(listener) // returns after Close
	}()

	return func() {
		_ = srv.Close()
		<-done
	}, nil
}

// restartProcess replaces this process with a new run of the same program. No goroutine of the old run survives, and
// the kubelet does not count a container restart. It returns only on failure.
func restartProcess() error {
	program, err := os.Executable()
	if err != nil {
		return fmt.Errorf("restart: %w", err)
	}

	if err := syscall.Exec(program, os.Args, os.Environ()); err != nil {
		return fmt.Errorf("restart: %w", err)
	}

	return nil
}
