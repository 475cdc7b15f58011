package main

import (
	"context"
	"fmt"

	"github.com/kubectl-mssql/kubectl-mssql/tests/support/sandbox"
)

// orders is the database that every server is created with.
const orders = "orders"

func (a *attempt) table() string { return "dbo.[smoke " + a.name + "]" }

func (a *attempt) createTable() string { return "CREATE TABLE " + a.table() + " (id int PRIMARY KEY)" }

func (a *attempt) selectRows() string { return "SELECT id FROM " + a.table() + " ORDER BY id" }

// begin creates the step's table, with the row 1.
func (a *attempt) begin(server string) {
	a.sql(server, orders, a.createTable())
	a.insert(server, 1)
}

// insert repeats until the server has acknowledged the row, as an application would.
func (a *attempt) insert(server string, id int) {
	a.eventually(func(ctx context.Context) error {
		_, err := a.query(ctx, server, orders, fmt.Sprintf(
			"IF NOT EXISTS (SELECT 1 FROM %[1]s WHERE id = %[2]d) INSERT INTO %[1]s (id) VALUES (%[2]d)", a.table(), id,
		))

		return err
	})
}

// hasRows compares all rows of the step's table.
func (a *attempt) hasRows(server, database, want string) {
	a.expect(fmt.Sprintf("rows of %s on %s", database, server), a.sql(server, database, a.selectRows()), want)
}

// replicated waits until every replica shows the rows: a secondary does so only after its redo.
func (a *attempt) replicated(group, database, want string) {
	for _, replica := range a.replicas(group) {
		a.eventually(func(ctx context.Context) error {
			got, err := a.query(ctx, group, database, a.selectRows(), "--replica", replica)
			if err == nil && got != want {
				err = fmt.Errorf("rows of %s on %s: got %q, want %q", database, replica, got, want)
			}

			return err
		})
	}
}

func (a *attempt) moment(server string) string { return a.sql(server, orders, sandbox.MomentQuery) }
