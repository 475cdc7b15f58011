//go:build linux

package local

import (
	"context"
	"errors"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	simserver "github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/server"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/clients"
)

// Microsoft's sqlcmd runs the advice for a locked-out administrator. The program and the administrator port are not
// where the image has them, so the test replaces these two.
func TestAdmin_SqlcmdLogsInAsAdvised(t *testing.T) {
	t.Parallel()
	program := filepath.Join(clients.Conda(t, clients.Sqlcmd), "sqlcmd")

	node := simserver.StartCluster(t, 1, simserver.ClusterOptions{
		Change: func(_ int, c *simserver.Config) { c.Admin = "127.0.0.1:0" },
	}).Nodes[0]
	line := sqlcmdForDAC()
	for inImage, here := range map[string]string{
		"/opt/mssql-tools18/bin/sqlcmd ": program + " ",
		" 127.0.0.1,1434 ":               " " + strings.Replace(node.Server().AdminAddr(), ":", ",", 1) + " ",
	} {
		if !strings.Contains(line, inImage) {
			t.Fatalf("%s lacks %q", line, inImage)
		}

		line = strings.Replace(line, inImage, here, 1)
	}

	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	c := exec.CommandContext(ctx, "sh", "-c", line)

	c.Env = []string{"HOME=" + t.TempDir(), "SQLCMDPASSWORD=" + simserver.SAPassword} // a person types it at the prompt
	c.Stdin = strings.NewReader("PRINT SUSER_SNAME()\nGO\n")
	if out, err := c.CombinedOutput(); err != nil || string(out) != "sa\n" {
		t.Errorf("%s: %v\n%s", line, err, out)
	}
}

func TestAdmin_ARefusalByATriggerSaysTheWayIn(t *testing.T) {
	t.Parallel()
	err := explainLogonTrigger(&ag.Error{
		Kind:    ag.ErrMsg,
		Number:  17892,
		All:     []int32{17892},
		Message: "Logon failed for login 'kubectl_mssql' due to trigger execution.",
	})

	want := "Logon failed for login 'kubectl_mssql' due to trigger execution. Disable the logon trigger, " +
		"or let the logins kubectl_mssql and " +
		"kubectl_mssql_manager pass: a member of sysadmin can still log in with `" + sqlcmdForDAC() +
		"` in the container"
	var e *ag.Error
	if !errors.As(err, &e) || e.Message != want {
		t.Errorf("got %v", err)
	}

	if err := explainLogonTrigger(nil); err != nil {
		t.Errorf("no error became %v", err)
	}
}
