//go:build linux

package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/isolate"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/ports"
)

// The controller's metrics that the benchmark reads.
const (
	metricWatched = "kubectl_mssql_controller_groups_watched"
	metricResting = "kubectl_mssql_controller_groups_resting"
	metricGlances = "kubectl_mssql_controller_glances_total"
	metricWakes   = "kubectl_mssql_controller_wakes_total"
	metricPasses  = "kubectl_mssql_controller_passes_total"
)

// controller is the built operator in a process of its own.
type controller struct {
	process
	cmd              *exec.Cmd
	ended            chan struct{}
	metrics, profile string
	started          time.Time
}

// startController runs the program with the arguments and plain variables of the installation's Deployment.
func startController(ctx context.Context, cp *controlPlane, o options, flags ...string) (*controller, error) {
	var d appsv1.Deployment
	if err := cp.client.Get(ctx, client.ObjectKey{
		Namespace: manifests.DefaultNamespace,
		Name:      controllerName,
	}, &d); err != nil {
		return nil, err
	}

	free, err := ports.Free(3)
	if err != nil {
		return nil, err
	}

	address := func(i int) string { return fmt.Sprintf("127.0.0.1:%d", free[i]) }
	c := &controller{ended: make(chan struct{}), metrics: address(0), profile: address(1), started: time.Now()}
	installed := d.Spec.Template.Spec.Containers[0]
	c.cmd = exec.Command(o.program, slices.Concat(installed.Args, flags, o.controllerFlags,
		[]string{"--metrics-addr=" + c.metrics, "--pprof-addr=" + c.profile, "--health-addr=" + address(2)})...)
	c.cmd.Env = isolate.Environ(
		"KUBECONFIG="+cp.controllerFile, "POD_NAMESPACE="+d.Namespace, fmt.Sprintf("POD_NAME=controller-%d", free[0]),
	)
	// In its container the controller derives this limit from that of the container.
	c.cmd.Env = append(c.cmd.Env, fmt.Sprintf("GOMEMLIMIT=%d", installed.Resources.Limits.Memory().Value()/3*2))
	for _, v := range installed.Env {
		if v.ValueFrom == nil {
			c.cmd.Env = append(c.cmd.Env, v.Name+"="+v.Value)
		}
	}

	log, err := os.OpenFile(filepath.Join(o.out, controllerLog), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return nil, err
	}

	defer log.Close()
	c.cmd.Stdout = log

	c.cmd.Stderr = log
	c.cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := c.cmd.Start(); err != nil {
		return nil, fmt.Errorf("start the controller: %w", err)
	}

	c.process = process(c.cmd.Process.Pid)
	go func() {
		_ = c.cmd.Wait() // its log says why
		close(c.ended)
	}()

	return c, nil
}

// stop sends the signal and waits for the exit.
func (c *controller) stop(signal syscall.Signal) {
	if c == nil {
		return
	}

	_ = c.cmd.Process.Signal(signal) // fails only after the exit
	select {
	case <-c.ended:
	case <-time.After(30 * time.Second):
		_ = c.cmd.Process.Kill()
		<-c.ended
	}
}

func (c *controller) scrape(ctx context.Context) (exposition, error) {
	text, err := get(ctx, "http://"+c.metrics+"/metrics", scrapeLimit)
	return exposition(text), err
}

// await waits until a gauge counts all groups.
func (c *controller) await(ctx context.Context, gauge string, groups int, limit time.Duration) error {
	return until(ctx, limit, time.Second/2, func() error {
		text, err := c.scrape(ctx)
		if n := int(text.total(gauge)); err == nil && n < groups {
			err = fmt.Errorf("%s is %d, not %d", gauge, n, groups)
		}

		return err
	})
}

// saveProfiles writes a CPU profile of that length and a heap profile to files that begin with prefix.
func (c *controller) saveProfiles(ctx context.Context, prefix string, d time.Duration) error {
	for _, p := range [][2]string{{"cpu", fmt.Sprintf("profile?seconds=%.0f", d.Seconds())}, {"heap", "heap"}} {
		b, err := get(ctx, "http://"+c.profile+"/debug/pprof/"+p[1], d+scrapeLimit)
		if err != nil {
			return err
		}

		if err := os.WriteFile(prefix+"."+p[0]+".pprof", b, 0o600); err != nil {
			return err
		}
	}

	return nil
}

func get(ctx context.Context, url string, limit time.Duration) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()

	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, http.NoBody)
	if err != nil {
		return nil, err
	}

	answer, err := isolate.Client.Do(request)
	if err != nil {
		return nil, err
	}

	defer answer.Body.Close()

	if answer.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("GET %s: %s", url, answer.Status)
	}

	return io.ReadAll(answer.Body)
}
