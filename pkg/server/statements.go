package server

import (
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// RefusedStatements returns the statements that SQL Server keeps refusing, the essential ones first.
func (v View) RefusedStatements() []v1alpha1.RefusedStatement {
	if v.Instance != nil {
		return v.Instance.Status.RefusedStatements
	}

	return v.Group.Status.RefusedStatements
}

// withRefusedStatements adds one problem, with a line for each refused statement. An essential statement is the likely
// cause of the other problems, so the problem then comes first.
func (v View) withRefusedStatements(problems []Problem) []Problem {
	refused := v.RefusedStatements()
	if len(refused) == 0 {
		return problems
	}

	var lines []string
	for _, statement := range refused {
		lines = append(lines, statement.Sentence())
	}

	problem := Problem{
		Reason:   v1alpha1.ReasonStatementRefused,
		Message:  strings.Join(lines, "\n"),
		Topic:    "statements",
		WaitsFor: v1alpha1.WaitsForRepair,
	}
	if refused[0].Essential {
		return append([]Problem{problem}, problems...)
	}

	return append(problems, problem)
}
