package stores

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/clients"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/printed"
)

const shareBucket = "sql-backups"

// Gateway is Versity's S3 gateway on a folder, run with the commands of deploy/samples/share.
type Gateway struct {
	*process
	// Share is the folder, and Objects the bucket's folder in it.
	Share, Objects string

	address string
}

type sampleContainer struct {
	Image   string
	Command []string
}

func containerOf(t testing.TB, sample string) sampleContainer {
	t.Helper()

	var workload struct {
		Spec struct {
			Template struct {
				Spec struct{ Containers []sampleContainer }
			}
		}
	}
	if err := yaml.Unmarshal([]byte(printed.Read(t, "deploy/samples/share/"+sample)), &workload); err != nil {
		t.Fatal(err)
	}

	return workload.Spec.Template.Spec.Containers[0]
}

// GatewayProgram compiles the version that the sample's image names.
func GatewayProgram(t testing.TB) (file, image string) {
	t.Helper()
	image = containerOf(t, "gateway.yaml").Image
	_, version, _ := strings.Cut(image, ":")

	return filepath.Join(clients.Go(t, "github.com/versity/versitygw/cmd/versitygw@"+version), "versitygw"), image
}

// StartGateway prepares a new share, and serves it until the test ends.
func StartGateway(t testing.TB) *Gateway {
	t.Helper()
	g := &Gateway{Share: t.TempDir(), address: address(freePorts(t, 1)[0])}
	g.Objects = filepath.Join(g.Share, "buckets", shareBucket)
	argv := containerOf(t, "folders.yaml").Command

	c := exec.CommandContext(t.Context(), argv[0], argv[1:]...)
	c.Dir, c.Env = g.Share, []string{"PATH=" + os.Getenv("PATH")}
	if out, err := c.CombinedOutput(); err != nil {
		t.Fatalf("%q: %v\n%s", argv, err, out)
	}

	g.Start(t)

	return g
}

// Start runs the gateway again after Kill.
func (g *Gateway) Start(t testing.TB) {
	t.Helper()
	program, _ := GatewayProgram(t)
	g.process = serve(t, g.Share, []string{
		"PATH=" + filepath.Dir(program) + string(os.PathListSeparator) + os.Getenv("PATH"),
		"VGW_PORT=" + g.address,
		"AWS_EC2_METADATA_DISABLED=true",
		"ROOT_ACCESS_KEY_ID=" + string(Admin), "ROOT_SECRET_ACCESS_KEY=" + Admin.SecretKey(),
	}, containerOf(t, "gateway.yaml").Command, func() error {
		c, err := net.DialTimeout("tcp", g.address, time.Second)
		if err != nil {
			return err
		}

		return c.Close()
	})
}

// Credentials are for a prefix in the sample's bucket.
func (g *Gateway) Credentials(prefix string) backup.Credentials {
	return Admin.For(backup.Location{
		S3: &backup.S3{Endpoint: "http://" + g.address, Bucket: shareBucket, Prefix: prefix},
	})
}

// PeakMiB is the most resident memory that the gateway has had.
func (g *Gateway) PeakMiB(t testing.TB) int {
	t.Helper()

	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", g.os.Pid))
	if err != nil {
		t.Skip("this system does not tell a program's peak memory:", err)
	}

	var kib int
	_, rest, _ := strings.Cut(string(status), "VmHWM:")
	if _, err := fmt.Sscan(rest, &kib); err != nil {
		t.Fatal(err)
	}

	return kib >> 10
}
