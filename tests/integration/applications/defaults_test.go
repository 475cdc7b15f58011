package applications_test

import (
	"database/sql"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/connstr"
	"github.com/kubectl-mssql/kubectl-mssql/tests/integration/applications"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/clients"
)

// Each client gets a string that says nothing about encryption, from a server that forces it. The manual's table of
// clients has the results.
func TestDefaults_WhatAClientNeedsWhereEncryptionIsForced(t *testing.T) {
	t.Parallel()
	to := applications.Start(t, 1, applications.Login{Name: "web", Password: "Passw0rd1", Database: "own"})[0]
	address := fmt.Sprintf("%s,%d", to.Host, to.Port)
	dotnet := "Server=tcp:" + address + ";Database=own;User ID=web;Password=Passw0rd1\n" + whoAmI

	t.Run("go-mssqldb needs nothing, but TLS", func(t *testing.T) {
		for options, isAdmitted := range map[string]bool{"": true, "?encrypt=disable": false} {
			url := fmt.Sprintf("sqlserver://web:Passw0rd1@%s:%d%s", to.Host, to.Port, options)

			db, err := sql.Open("sqlserver", url)
			if err != nil {
				t.Fatal(err)
			}

			if err := db.PingContext(t.Context()); (err == nil) != isAdmitted {
				t.Errorf("with %q: %v", options, err)
			}

			_ = db.Close()
		}
	})

	t.Run("go-sqlcmd needs nothing", func(t *testing.T) {
		c := exec.CommandContext(t.Context(), filepath.Join(clients.Conda(t, clients.Sqlcmd), "sqlcmd"),
			"-S", address, "-U", "web", "-Q", "PRINT SUSER_SNAME()")
		c.Env = []string{"HOME=" + t.TempDir(), "SQLCMDPASSWORD=" + to.Password}

		if out, err := c.CombinedOutput(); err != nil || strings.TrimSpace(string(out)) != "web" {
			t.Errorf("%v: %s", err, out)
		}
	})

	t.Run("FreeTDS needs nothing", func(t *testing.T) {
		line := "Driver={ODBC Driver 18 for SQL Server};Server=" + address + ";Database=own;UID=web;PWD=Passw0rd1\n"
		check(t, "pyodbc", to, run(t, freeTDS(t), line+whoAmI, python, "testdata/odbc.py"))
	})

	t.Run("System.Data.SqlClient needs nothing", func(t *testing.T) {
		got, err := powerShell(t)(dotnet)
		if err != nil {
			t.Fatal(err)
		}

		check(t, ".NET", to, got)
	})

	t.Run("Node needs the CA", func(t *testing.T) {
		env := []string{"NODE_PATH=" + nodeModules(t)}

		_, err := try(t, env, dotnet, "node", "testdata/dotnet.js")
		if !strings.Contains(fmt.Sprint(err), "certificate") {
			t.Errorf("without the CA: %v", err)
		}

		env = append(env, "NODE_EXTRA_CA_CERTS="+filepath.Join(to.Dir, connstr.FileCA))
		check(t, "Node", to, run(t, env, dotnet, "node", "testdata/dotnet.js"))
	})
}
