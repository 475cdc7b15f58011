package tsql

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/sqltypes"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tsql/errs"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tsql/param"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tsql/parse"
)

// checkDatabase is DBCC CHECKDB. Its summary follows the errors, under NO_INFOMSGS only if there are some.
func (ex *exec) checkDatabase(s *parse.DBCCStmt) (err error) {
	name := ""
	if len(s.Args) > 0 {
		if name, err = ex.text(s.Args[0]); err != nil {
			return err
		}
	}

	if name == "0" {
		name = ""
	}

	err = ex.do(func() error { return ex.in.CheckDatabase(ex.hst, ex.s.id, name) })
	if !engine.Failed(err) {
		if s.Quiet {
			return nil
		}

		return ex.infos(err)
	}

	// A statement fails with its last message, so the summary comes first.
	var summary, found engine.Errors
	for _, m := range engine.Messages(err) {
		if m.Class > 10 {
			found = append(found, m)
		} else {
			summary = append(summary, m)
		}
	}

	return append(summary, found...)
}

// traceFlags is DBCC TRACEON, TRACEOFF and TRACESTATUS. Every flag is global.
func (ex *exec) traceFlags(s *parse.DBCCStmt) error {
	return ex.do(func() error {
		var flags []int
		for _, x := range s.Args {
			v, err := ex.option("DBCC", x, sqltypes.TInt)
			if err != nil {
				return err
			}

			if v.Int64() >= 0 {
				flags = append(flags, int(v.Int64()))
			}
		}

		if s.Verb == "TRACESTATUS" {
			ex.traceStatus(flags)
			return nil
		}

		for _, f := range flags {
			if err := ex.in.SetTraceFlag(ex.s.id, f, s.Verb == "TRACEON"); err != nil {
				return err
			}
		}

		return nil
	})
}

func (ex *exec) traceStatus(flags []int) {
	on := ex.in.TraceFlags()
	if len(flags) == 0 {
		flags = on
	}

	var rows []engine.Row
	for _, f := range flags {
		status := sqltypes.NewSmallInt(0)
		if slices.Contains(on, f) {
			status = sqltypes.NewSmallInt(1)
		}

		rows = append(rows, engine.Row{sqltypes.NewSmallInt(int16(f)), status, status, sqltypes.NewSmallInt(0)})
	}

	small := sqltypes.TSmallInt
	ex.rowsOut([]Column{
		{Name: "TraceFlag", Type: small},
		{Name: "Status", Type: small},
		{Name: "Global", Type: small},
		{Name: "Session", Type: small},
	}, rows)
	ex.done(cmdSelect, int64(len(rows)), true)
}

// extendedProperty is one of the three procedures, for properties of the database itself.
func extendedProperty(proc string, verb engine.PropertyVerb) sysProc {
	params := []string{
		"@name", "@value", "@level0type", "@level0name", "@level1type", "@level1name", "@level2type", "@level2name",
	}
	if verb == engine.PropertyDrop {
		params = slices.Delete(params, 1, 2)
	}

	return plain(func(ex *exec, args []param.Arg) error {
		a, err := param.Named(proc, args, params...)
		if err != nil {
			return err
		}

		p := engine.ExtendedProperty{Name: a.Text(0), Value: sqltypes.Null(sqltypes.TVariant)}
		if verb != engine.PropertyDrop && !a[1].Default && !a[1].Value.IsNull() {
			p.Value = a[1].Value
		}

		switch {
		case p.Name == "":
			return errs.New(15600, 15, 1, "An invalid parameter or option was specified for procedure '%s'.", proc)
		case !a[slices.Index(params, "@level0type")].Value.IsNull():
			return errUnsupported("An extended property below the database")
		case p.Value.Type().Len == sqltypes.Max:
			return errs.New(206, 16, 2, "Operand type clash: %s is incompatible with sql_variant", p.Value.Type())
		}

		return ex.ddl(func() error { return ex.in.SetExtendedProperty(ex.hst, ex.s.id, verb, p) })
	})
}
