package profiling

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"github.com/kubectl-mssql/kubectl-mssql/tests/support/ports"
)

func parse(args ...string) (*Flag, *pflag.FlagSet, error) {
	f, flags := &Flag{}, pflag.NewFlagSet("", pflag.ContinueOnError)
	f.AddTo(flags)

	return f, flags, flags.Parse(args)
}

func TestFlag_AcceptsOnlyLoopback(t *testing.T) {
	t.Parallel()

	for address, accepted := range map[string]bool{
		"":               true,
		"127.0.0.1:6060": true,
		"127.8.0.1:6060": true,
		"[::1]:6060":     true,
		":6060":          false,
		"0.0.0.0:6060":   false,
		"[::]:6060":      false,
		"192.0.2.1:6060": false,
		"localhost:6060": false,
		"127.0.0.1":      false,
		"127.0.0.1:0":    false,
	} {
		if _, _, err := parse("--pprof-addr=" + address); (err == nil) != accepted {
			t.Errorf("%q: %v", address, err)
		}
	}
}

func TestFlag_IsHiddenAndOffByDefault(t *testing.T) {
	t.Parallel()

	f, flags, err := parse()
	if err != nil || f.String() != "" || flags.FlagUsages() != "" {
		t.Errorf("address %q, help %q, error %v", f, flags.FlagUsages(), err)
	}
}

func TestServe_AnswersUntilItIsStopped(t *testing.T) {
	t.Parallel()

	free, err := ports.Free(1)
	if err != nil {
		t.Fatal(err)
	}

	f, _, err := parse(fmt.Sprintf("--pprof-addr=127.0.0.1:%d", free[0]))
	if err != nil {
		t.Fatal(err)
	}

	stop, err := f.Serve(t.Context())
	if err != nil {
		t.Fatal(err)
	}

	if _, err := f.Serve(t.Context()); err == nil || !strings.Contains(err.Error(), "--pprof-addr") {
		t.Errorf("a port in use: %v", err)
	}

	get := func() (string, error) {
		answer, err := http.Get("http://" + f.String() + "/debug/pprof/goroutine?debug=1")
		if err != nil {
			return "", err
		}

		defer answer.Body.Close()
		b, err := io.ReadAll(answer.Body)

		return string(b), err
	}
	if text, err := get(); err != nil || !strings.Contains(text, t.Name()) {
		t.Errorf("the profile does not show this test: %v\n%s", err, text)
	}

	stop()

	if _, err := get(); err == nil {
		t.Error("profiles are served after the stop")
	}
}
