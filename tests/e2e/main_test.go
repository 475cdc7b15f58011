// Package e2e tests the product on a real cluster with real kubelets and containers:
// the plugin installs the operator, creates a group on simulated servers (or on
// SQLSERVER_IMAGE), moves it, breaks it, and a checker compares every acknowledged row.
package e2e

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/factory"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/image"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/isolate"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/programs"
)

const (
	writerImage = "kubectl-mssql-writer:e2e"
	serverImage = "mssqlsim:2022"
	namespace   = "e2e"
)

// env is the running cluster with the operator in it.
type env struct {
	cluster cluster.Cluster
	config  *rest.Config
	client  client.Client
	quick   client.WithWatch // waits for nothing but the API server
	bin     string           // directory with kubectl-mssql
	image   string           // SQL Server's image
	users   bool             // the cluster is the user's own
	// namespace is where groups and their writers are created. Most tests share one, and use the constant.
	namespace string
}

var shared *env

func TestMain(m *testing.M) {
	flag.Parse()
	log.SetLogger(logr.Discard())

	if os.Getenv("KUBECTL_MSSQL_E2E") != "1" {
		fmt.Println("e2e: skipped: set KUBECTL_MSSQL_E2E=1 (make e2e) to run on a cluster")
		os.Exit(0)
	}

	code, err := run(m)
	if err != nil {
		fmt.Fprintln(os.Stderr, "e2e:", err)
		code = 1
	}

	os.Exit(code)
}

func run(m *testing.M) (code int, err error) {
	if name := os.Getenv("SQLSERVER_IMAGE"); name != "" && os.Getenv("ACCEPT_EULA") != "Y" {
		return 1, fmt.Errorf("%s starts only if you accept Microsoft's license terms "+
			"(https://go.microsoft.com/fwlink/?LinkId=746388): add ACCEPT_EULA=Y", name)
	}

	fmt.Println("End-to-end tests with", cmp.Or(os.Getenv("SQLSERVER_IMAGE"), "the SIMULATED SQL Server"))

	began := time.Now()
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Minute)
	defer cancel()

	bin, err := filepath.Abs("../../bin")
	if err != nil {
		return 1, err
	}

	o := cluster.OptionsFromEnv()
	if o.Name == "" {
		o.Name = "kmse2e"
	}

	o.Out = os.Stderr

	c, err := cluster.New(o)
	if err != nil {
		return 1, err
	}

	if os.Getenv("KUBECTL_MSSQL_KEEP") == "" {
		defer func() {
			downCtx, cancel := context.WithTimeout(context.Background(), 3*time.Minute)
			defer cancel()
			err = errors.Join(err, c.Down(downCtx))
		}()
		err = cluster.Fresh(ctx, c, 3)
	} else {
		err = c.Up(ctx, 3)
	}

	if err != nil {
		return 1, err
	}

	e := &env{cluster: c, bin: bin, image: os.Getenv("SQLSERVER_IMAGE"), users: o.Mode == cluster.ModeCurrent}
	e.namespace = namespace

	if e.config, err = clientcmd.BuildConfigFromFlags("", c.Kubeconfig()); err != nil {
		return 1, err
	}

	if !e.users {
		e.config.Proxy = isolate.NoProxy
	}

	scheme, err := factory.Scheme()
	if err != nil {
		return 1, err
	}

	if e.client, err = client.New(e.config, client.Options{Scheme: scheme}); err != nil {
		return 1, err
	}

	unlimited := rest.CopyConfig(e.config)
	unlimited.QPS = -1
	if e.quick, err = client.NewWithWatch(unlimited, client.Options{Scheme: scheme}); err != nil {
		return 1, err
	}

	var archives []string
	if !deploys() {
		archives = append(archives, filepath.Join(bin, "kubectl-mssql.tar"))
	}

	if e.image == "" {
		e.image = serverImage
		archives = append(archives, filepath.Join(bin, "mssqlsim.tar"))
	}

	writer, err := buildWriter(ctx, bin)
	if err != nil {
		return 1, err
	}

	for _, a := range append(archives, writer) {
		if err := c.LoadImage(ctx, a); err != nil {
			return 1, fmt.Errorf("%w (make image builds the archives)", err)
		}
	}

	shared = e
	if err := os.RemoveAll(e.reportsDir()); err != nil {
		return 1, err
	}

	// At its time-out, go test ends the process without any cleanup.
	if limit, err := time.ParseDuration(flag.Lookup("test.timeout").Value.String()); err == nil && limit > 0 {
		timer := time.AfterFunc(limit-time.Since(began)-reportTime, func() { e.saveReports("timeout") })
		defer timer.Stop()
	}

	code = m.Run()
	if code != 0 {
		e.saveReports("end")
	}

	return code, nil
}

// buildWriter makes the image of the writing client.
func buildWriter(ctx context.Context, dir string) (string, error) {
	binary := filepath.Join(dir, "image", "writer")
	if err := programs.Build(ctx, "tests/e2e/writer", binary); err != nil {
		return "", err
	}

	archive := filepath.Join(dir, "writer.tar")

	f, err := os.Create(archive)
	if err != nil {
		return "", err
	}

	defer f.Close()
	err = image.Build(f, image.Options{
		Tags:       []string{writerImage},
		Files:      []image.File{{Path: "/writer", Source: binary, Mode: 0o755}},
		Entrypoint: []string{"/writer"},
		User:       "65532:65532",
	})

	return archive, err
}
