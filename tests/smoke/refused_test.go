package main

import (
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

func TestReport_EndsWithEachRefusedStatementOnce(t *testing.T) {
	var r report

	backlog := v1alpha1.RefusedStatement{Name: "Backlog", Number: 207}
	keys := v1alpha1.RefusedStatement{Name: "Keys", Number: 297}

	for _, statement := range []v1alpha1.RefusedStatement{keys, backlog, keys} {
		r.addRefusal(statement)
	}

	if got := r.table(); !strings.HasSuffix(got, ":\n- "+backlog.Sentence()+"\n- "+keys.Sentence()+"\n") {
		t.Error(got)
	}
}
