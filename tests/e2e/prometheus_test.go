package e2e

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/tests/support/isolate"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/monitoring"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/ports"
)

// prometheus is a real one on the loopback address, with the product's rules.
type prometheus struct {
	url   string
	since time.Time
}

// startPrometheus scrapes the pods as the installation's PodMonitors say, until the test ends.
func startPrometheus(t *testing.T, in monitoring.Installation, pods []corev1.Pod) prometheus {
	t.Helper()

	dir := t.TempDir()
	config, err := json.Marshal(map[string]any{
		"global":         map[string]string{"evaluation_interval": "5s"},
		"rule_files":     []string{"rules.yaml"},
		"scrape_configs": in.Jobs(t, pods),
	})
	if err != nil {
		t.Fatal(err)
	}

	for name, text := range map[string][]byte{"prometheus.yaml": config, "rules.yaml": in.RuleFile(t)} {
		if err := os.WriteFile(filepath.Join(dir, name), text, 0o600); err != nil {
			t.Fatal(err)
		}
	}

	port, err := ports.Free(1)
	if err != nil {
		t.Fatal(err)
	}

	address := "127.0.0.1:" + strconv.Itoa(port[0])
	cmd := exec.CommandContext(t.Context(), monitoring.Program(t, "prometheus"), "--config.file",
		filepath.Join(dir, "prometheus.yaml"),
		"--storage.tsdb.path", filepath.Join(dir, "data"), "--web.listen-address", address, "--log.level", "warn")
	var log bytes.Buffer

	cmd.Env = isolate.Environ()
	cmd.Stderr = &log
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}

	t.Cleanup(func() {
		_ = cmd.Wait() // the end of the test has killed it
		t.Logf("Prometheus's warnings:\n%s", &log)
	})
	p := prometheus{url: "http://" + address, since: time.Now()}
	eventually(t, "Prometheus ready", 200*time.Millisecond, time.Minute, func() bool {
		_, err := download(t.Context(), p.url+"/-/ready")
		return err == nil
	})

	return p
}

func download(ctx context.Context, address string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, 20*time.Second)
	defer cancel()

	req, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, err
	}

	res, err := isolate.Client.Do(req)
	if err != nil {
		return nil, err
	}

	defer res.Body.Close()

	body, err := io.ReadAll(res.Body)
	if err == nil && res.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s", res.Status, body)
	}

	return body, err
}

// askPrometheus returns the data of a call of the HTTP API.
func askPrometheus[T any](t *testing.T, p prometheus, path string, args url.Values) T {
	t.Helper()

	var answer struct{ Data T }
	body, err := download(t.Context(), p.url+"/api/v1/"+path+"?"+args.Encode())
	if err == nil {
		err = json.Unmarshal(body, &answer)
	}

	if err != nil {
		t.Errorf("%s %v: %v", path, args, err)
	}

	return answer.Data
}

// promSeries is one series of a result. A point is a time and a number as text.
type promSeries struct {
	Metric map[string]string
	Value  [2]any
	Values [][2]any
}

func (p prometheus) now(t *testing.T, expr string) []promSeries {
	t.Helper()
	return askPrometheus[struct{ Result []promSeries }](t, p, "query", url.Values{"query": {expr}}).Result
}

// sinceStart evaluates an expression at every five seconds of Prometheus's life.
func (p prometheus) sinceStart(t *testing.T, expr string) []promSeries {
	t.Helper()
	args := url.Values{
		"query": {expr},
		"start": {p.since.Format(time.RFC3339)},
		"end":   {time.Now().Format(time.RFC3339)},
		"step":  {"5"},
	}

	return askPrometheus[struct{ Result []promSeries }](t, p, "query_range", args).Result
}
