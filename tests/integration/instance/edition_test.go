//go:build linux

package instance_test

import (
	"net/http"
	"strings"
	"syscall"
	"testing"

	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
)

// The way to another edition: the resource is deleted and applied again, and its server finds the volume.
func TestManager_ANewResourceHasAnotherEditionAndTheOldData(t *testing.T) {
	t.Parallel()

	c := newContainer(t, 1)
	for uid, edition := range []v1alpha1.Edition{"Developer", "Standard"} {
		startEdition(t, c, edition, types.UID(strings.Repeat("u", uid+1)))

		conn := c.sessionOf("sa", saSecret)
		if edition == "Developer" {
			c.exec(conn, "CREATE DATABASE [orders]")
		}

		results, err := conn.Query(t.Context(),
			"SELECT name, CONVERT(nvarchar(128), SERVERPROPERTY('Edition')) AS edition FROM sys.databases WHERE "+
				"name = N'orders'")
		if err != nil {
			t.Fatal(err)
		}

		if len(results[0].Rows) != 1 || !strings.HasPrefix(results[0].Row(0).Text("edition"), string(edition)) {
			t.Errorf("%s: %v", edition, results[0].Rows)
		}

		if err := c.cmd.Process.Signal(syscall.SIGTERM); err != nil {
			t.Fatal(err)
		}

		c.ended()
	}
}

// Microsoft's table of editions has two names that sqlservr itself refuses.
func TestManager_StartsTheDeveloperEditionsOf2025(t *testing.T) {
	t.Parallel()

	for edition, want := range map[v1alpha1.Edition]string{
		"StandardDeveloper":   "Standard Developer Edition",
		"EnterpriseDeveloper": "Developer Edition",
	} {
		t.Run(string(edition), func(t *testing.T) {
			t.Parallel()
			c := newContainer(t, 1)
			c.env = []string{"MSSQLSIM_VERSION=2025"}
			startEdition(t, c, edition, "u")

			results, err := c.sessionOf("sa", saSecret).Query(t.Context(),
				"SELECT CONVERT(nvarchar(128), SERVERPROPERTY('Edition')) AS edition")
			if err != nil {
				t.Fatal(err)
			}

			if got := results[0].Row(0).Text("edition"); !strings.HasPrefix(got, want) {
				t.Errorf("the edition is %s, want %s", got, want)
			}
		})
	}
}

// startEdition starts the server of an instance with this edition and UID, and waits until it is ready.
func startEdition(t *testing.T, c *container, edition v1alpha1.Edition, uid types.UID) {
	t.Helper()
	i := &v1alpha1.SQLServerInstance{}
	i.Namespace = namespace
	i.Name = "demo"
	i.UID = uid
	i.Spec.AcceptEula = "Y"
	i.Spec.Edition = edition
	i.Spec.Port = c.port
	i.Spec.MSSQLConf = map[string]string{"memory.memorylimitmb": "2000"}

	text, err := config.ForInstance(i, 0).Encode()
	if err != nil {
		t.Fatal(err)
	}

	c.write("instance.json", text)
	c.start()
	c.eventually("the server is ready", func() bool { code, _ := c.probe("/ready"); return code == http.StatusOK })
}
