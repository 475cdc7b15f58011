package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"sync"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

func instance(a *attempt) {
	const name = "single"
	a.create("instance", name)
	a.sql(name, "master", "SELECT @@VERSION AS version")
	a.change("database", "add", name, orders)
	a.begin(name)
	a.change("restart", name)
	a.insert(name, 2)
	a.hasRows(name, orders, "1 2")
}

func firstWrite(a *attempt) {
	g := a.group()
	a.begin(g)
	a.hasRows(g, orders, "1")
}

// load commits each row on its own, with a round trip through the API server: its time compares runs, and
// is no benchmark.
func load(a *attempt) {
	g := a.group()
	a.sql(g, orders, "CREATE TABLE "+a.table()+" (writer int NOT NULL, note nvarchar(100) NOT NULL)")

	var writers sync.WaitGroup
	failures := make([]error, a.writers)
	for i := range failures {
		writers.Go(func() {
			_, failures[i] = a.query(a.ctx, g, orders, fmt.Sprintf(
				"INSERT INTO %s (writer, note) VALUES (%d, REPLICATE(N'x', 100))\nGO %d", a.table(), i, a.commits,
			))
		})
	}

	writers.Wait()
	a.must(cmp.Or(failures...))
	a.expect(
		"number of rows", a.sql(g, orders, "SELECT COUNT(*) AS n FROM "+a.table()), strconv.Itoa(a.writers*a.commits),
	)
}

func initScript(a *attempt) {
	g := a.group()
	script := filepath.Join(a.scratch, "schema.sql")
	a.must(os.WriteFile(
		script, []byte(a.createTable()+"\nGO\nINSERT INTO "+a.table()+" (id) VALUES (1), (2)\n"), 0o600,
	))
	a.change("database", "add", g, "scripted", "--init", script)
	a.replicated(g, "scripted", "1 2")
}

// importFile uploads a file that the server itself has written, so that it fits any image.
func importFile(a *attempt) {
	const onServer = v1alpha1.DirData + "/data/smoke-export.bak"
	a.needsShell()
	g := a.group()
	a.begin(g)
	a.sql(g, "master", "BACKUP DATABASE "+orders+" TO DISK = N'"+onServer+"' WITH COPY_ONLY, INIT")
	a.insert(g, 2)
	file, err := os.Create(filepath.Join(a.scratch, "export.bak"))
	a.must(err)
	a.must(errors.Join(a.shell(a.primary(g), "cat "+onServer+" && rm "+onServer, file), file.Close()))
	a.change("database", "import", g, file.Name(), "--new-name", "imported")
	a.replicated(g, "imported", "1")
}
