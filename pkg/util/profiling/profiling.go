// Package profiling serves Go's profiles of the running process, for developers who look for the cause of a cost.
package profiling

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/pprof"
	"net/netip"
	"time"

	"github.com/spf13/pflag"
)

const (
	flagName      = "pprof-addr"
	headerTimeout = 5 * time.Second
)

// Flag is the value of the hidden flag --pprof-addr. The zero value serves nothing.
type Flag struct{ address netip.AddrPort }

// AddTo binds the value to the flag.
func (f *Flag) AddTo(flags *pflag.FlagSet) {
	flag := flags.VarPF(f, flagName, "", "Loopback address of /debug/pprof/, such as 127.0.0.1:6060; off if empty")
	flag.Hidden = true
}

// Set implements pflag.Value. Profiles have no authentication, so it accepts only loopback addresses.
func (f *Flag) Set(text string) error {
	if text == "" {
		*f = Flag{}
		return nil
	}

	address, err := netip.ParseAddrPort(text)
	if err != nil || !address.Addr().IsLoopback() || address.Port() == 0 {
		return fmt.Errorf("expected a loopback address with a port, such as 127.0.0.1:6060, got %q", text)
	}

	f.address = address

	return nil
}

// String implements pflag.Value.
func (f *Flag) String() string {
	if !f.address.IsValid() {
		return ""
	}

	return f.address.String()
}

// Type implements pflag.Value.
func (*Flag) Type() string { return "string" }

// Serve serves the profiles in the background until the caller calls stop.
func (f *Flag) Serve(ctx context.Context) (stop func(), err error) {
	if !f.address.IsValid() {
		return func() {}, nil
	}

	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", f.String())
	if err != nil {
		return nil, fmt.Errorf("cannot serve profiles at --%s: %w", flagName, err)
	}

	mux := http.NewServeMux()
	mux.HandleFunc("GET /debug/pprof/", pprof.Index)
	mux.HandleFunc("GET /debug/pprof/profile", pprof.Profile)
	mux.HandleFunc("GET /debug/pprof/trace", pprof.Trace)
	server := &http.Server{Handler: mux, ReadHeaderTimeout: headerTimeout}
	go func() { _ = server.Serve(listener) }() // the process does its work without profiles, too

	return func() { _ = server.Close() }, nil
}
