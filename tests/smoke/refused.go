package main

import (
	"fmt"
	"maps"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// noteRefusedStatements adds what the servers are refusing now to the report. A step can pass despite an optional
// statement, so one run finds many of them.
func (a *attempt) noteRefusedStatements() {
	servers, err := a.servers()
	if err != nil {
		fmt.Fprintln(a.log, err)
	}

	for _, object := range servers {
		for _, statement := range server.Of(object).RefusedStatements() {
			a.report.addRefusal(statement)
		}
	}
}

func (r *report) addRefusal(statement v1alpha1.RefusedStatement) {
	if r.refused == nil {
		r.refused = map[string]v1alpha1.RefusedStatement{}
	}

	r.refused[statement.Name] = statement
	r.add("refused/"+statement.Name+".sql", []byte(statement.Text))
}

// listRefusedStatements returns the paragraph with which the results end, or "".
func (r *report) listRefusedStatements() string {
	if len(r.refused) == 0 {
		return ""
	}

	text := []byte("\nSQL Server kept refusing these statements:\n")
	for _, name := range slices.Sorted(maps.Keys(r.refused)) {
		text = fmt.Appendf(text, "- %s\n", r.refused[name].Sentence())
	}

	return string(r.redact.RedactText(text))
}
