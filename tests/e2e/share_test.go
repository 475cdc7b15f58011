package e2e

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/image"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/printed"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/stores"
)

const gatewayNamespace = "sql-backups"

// The manual's steps for a share, as printed. A folder that all nodes see stands in for the NFS server.
func TestBackupsToAShare(t *testing.T) {
	const page, group = "docs/tasks/back-up.md", "demo"
	e := suite(t, "backups", needsProcesses)
	e.loadGateway(t)
	share := t.TempDir()
	sh := printed.NewShell(t, "kubeconfig")
	sh.Path = []string{e.bin, filepath.Dir(kubectlPath(t))}
	sh.Run(t, fmt.Sprintf(`cp %q kubeconfig && kubectl config set-context --current --namespace %s && chown 10001 %q`,
		e.cluster.Kubeconfig(), namespace, share))
	sh.Run(
		t,
		fmt.Sprintf(
			`cp -r %q/deploy . && sed -i 's|nfs: .*|hostPath: {path: %s, type: Directory}|; /mountOptions/d' deploy/samples/share/volume.yaml`,
			printed.Root(t),
			share,
		),
	)
	sh.Run(t, "grep hostPath deploy/samples/share/volume.yaml && kubectl delete secret s3-keys --ignore-not-found")
	follow := func(heading string) {
		for _, line := range printed.Section(t, page, heading) {
			if strings.HasPrefix(line, "kubectl mssql create") {
				line += " --image " + e.image + " --image-pull-policy IfNotPresent --storage 1Gi --cpu 10m"
			}

			t.Log(sh.Run(t, line))
		}
	}

	e.ensureGroup(t, topology{group: group})
	follow("Start the gateway")
	follow("Turn the backups on")
	sh.Run(t, "kubectl mssql backup configure demo --backup-log-interval "+logInterval.String())
	w := e.startWriter(t, group, "share", "")
	first := w.mark(t)
	e.killGatewayInMidUpload(t, share)
	last := w.mark(t)
	eventually(t, "listing again", 5*time.Second, 2*time.Minute, func() bool {
		return e.plugin(t, time.Minute, "backup", "list", group, "-n", namespace).code == 0
	})
	e.waitUnbroken(t, group, first, last)

	told := w.check(t)
	if len(told.Unknown) > 0 {
		t.Errorf("%d writes failed while the gateway was down", len(told.Unknown))
	}

	e.waitUnbroken(t, group, first, w.mark(t))

	sh.Run(t, "kubectl delete namespace "+namespace+" "+gatewayNamespace)
	sh.Run(t, printed.Command(t, page, "kubectl delete pv"))
	e.createNamespace(t)
	follow("Start the gateway")
	follow("Recover from the share")
	e.waitGroup(t, group, "backed up", 3*time.Minute, backedUp)

	there, _ := w.rows(t, "orders")
	if missing := told.missing(there, told.newest()); missing > 0 {
		t.Errorf("%d of %d acknowledged rows are missing", missing, told.Count)
	}

	e.dropGroup(t, topology{group: group})
	sh.Run(t, "kubectl delete namespace "+gatewayNamespace)
}

func (e *env) loadGateway(t *testing.T) {
	t.Helper()

	program, tag := stores.GatewayProgram(t)
	var archive bytes.Buffer
	if err := image.Build(&archive, image.Gateway(program, "/bin/busybox", tag)); err != nil {
		t.Fatal(err)
	}

	file := filepath.Join(t.TempDir(), "gateway.tar")
	if err := os.WriteFile(file, archive.Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}

	if err := e.cluster.LoadImage(t.Context(), file); err != nil {
		t.Fatal(err)
	}
}

// killGatewayInMidUpload stops the gateway whenever it has an unfinished file, and kills it if the file
// is still there then.
func (e *env) killGatewayInMidUpload(t *testing.T, share string) {
	t.Helper()
	id := e.kubectl(t, "-n", gatewayNamespace, "get", "pods", "-l", "app=gateway", "-o",
		"jsonpath={..containerStatuses[0].containerID}").must(t, 0).stdout
	pids := processesOf(t, strings.TrimPrefix(id, "containerd://"))
	signal := func(s syscall.Signal) {
		for _, pid := range pids {
			if err := syscall.Kill(pid, s); err != nil {
				t.Fatal(err)
			}
		}
	}
	writing := func() bool {
		files, _ := filepath.Glob(filepath.Join(share, "buckets/sql-backups/.sgwtmp/*.*"))
		return len(files) > 0
	}
	eventually(t, "in the middle of an upload", 200*time.Microsecond, 5*time.Minute, func() bool {
		if !writing() {
			return false
		}

		if signal(syscall.SIGSTOP); writing() {
			return true
		}

		signal(syscall.SIGCONT)

		return false
	})
	signal(syscall.SIGKILL)
}
