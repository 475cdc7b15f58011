package e2e

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"sync"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// reportTime bounds one collection of reports.
const reportTime = 2 * time.Minute

func (e *env) reportsDir() string { return filepath.Join(e.bin, "e2e-reports") }

// reportIfFailed saves the reports of a failed test. Call it before deleting a server.
func (e *env) reportIfFailed(t *testing.T) {
	if t.Failed() {
		e.saveReports(regexp.MustCompile(`\W+`).ReplaceAllString(t.Name(), "_"))
	}
}

// saveReports runs the verb report for each server of the tests that has no archive in the folder yet.
func (e *env) saveReports(folder string) {
	ctx, cancel := context.WithTimeout(context.Background(), reportTime)
	defer cancel()

	dir := filepath.Join(e.reportsDir(), folder)
	if err := os.MkdirAll(dir, 0o755); err != nil {
		fmt.Println("e2e: no reports:", err)
		return
	}

	var running sync.WaitGroup
	defer running.Wait()

	for _, kind := range []string{"SQLServerAvailabilityGroupList", "SQLServerInstanceList"} {
		var servers metav1.PartialObjectMetadataList
		servers.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(kind))

		if err := e.client.List(ctx, &servers); err != nil {
			fmt.Println("e2e: no reports:", err)
		}

		for _, s := range servers.Items {
			file := filepath.Join(dir, s.Namespace+"-"+s.Name+".tar.gz")
			if _, err := os.Stat(file); err == nil || (e.users && s.Namespace != namespace) {
				continue
			}

			running.Go(func() {
				cmd := exec.CommandContext(ctx, filepath.Join(e.bin, "kubectl-mssql"), "report", s.Name, "-n",
					s.Namespace, "--file", file, "--quiet", "--timeout", (reportTime / 2).String())
				cmd.Env = e.environ()
				if out, err := cmd.CombinedOutput(); err != nil {
					fmt.Printf("e2e: report of %s: %v\n%s", s.Name, err, out)
					return
				}

				fmt.Println("e2e: saved", file)
			})
		}
	}
}
