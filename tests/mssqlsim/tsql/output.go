package tsql

import (
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/sqltypes"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tsql/bind"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tsql/errs"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tsql/parse"
)

// outputRows are the rows of an OUTPUT clause.
type outputRows struct {
	clause *parse.OutputClause
	bound  *bind.Output
	rows   []engine.Row
}

// bindOutput binds OUTPUT over inserted and, where there is one, deleted.
func (ex *exec) bindOutput(o *parse.OutputClause, t *engine.Table, deleted bool) (*outputRows, error) {
	if o == nil {
		return nil, nil
	}

	b, err := bind.NewOutput(ex, o.Items, t, deleted)
	if err != nil {
		return nil, err
	}

	return &outputRows{clause: o, bound: b}, nil
}

func (o *outputRows) add(ex *exec, ins, del engine.Row) error {
	if o == nil {
		return nil
	}

	row, err := o.bound.Row(ex, ins, del)
	if err != nil {
		return err
	}

	o.rows = append(o.rows, row)

	return nil
}

// sendOutput gives the OUTPUT rows to the client or to INTO.
func (ex *exec) sendOutput(o *outputRows) error {
	if o == nil {
		return nil
	}

	if o.clause.Into == nil {
		ex.rowsOut(o.bound.Columns, o.rows)
		return nil
	}

	return ex.write(o.clause.Into, "INSERT", func(r *bind.Object, st store) error {
		return ex.insertInto(r, st, o.clause.IntoCols, o.rows)
	})
}

// insertInto stores rows that are already evaluated.
func (ex *exec) insertInto(r *bind.Object, st store, names []string, rows []engine.Row) error {
	t := st.Def()

	var cols []int
	var err error
	if names != nil {
		if cols, err = columnsOf(t, names, ex.line); err != nil {
			return err
		}
	} else {
		for i := range t.Columns {
			if !t.Columns[i].Identity {
				cols = append(cols, i)
			}
		}
	}

	deflts, err := ex.defaults(t, cols)
	if err != nil {
		return err
	}

	ck, err := ex.checker("INSERT", r, t)
	if err != nil {
		return err
	}

	for _, src := range rows {
		if len(src) != len(cols) {
			return errs.New(213, 16, 1, "Column name or number of supplied values does not match table definition.")
		}

		row := make(engine.Row, len(t.Columns))
		for i := range row {
			if row[i], err = deflts[i](); err != nil {
				return err
			}
		}

		for i, c := range cols {
			row[c] = src[i]
		}

		for i := range row {
			c := &t.Columns[i]
			if c.Identity && row[i].IsNull() {
				if row[i], err = sqltypes.Cast(sqltypes.NewBigInt(st.NextIdentity()), c.Type, 0); err != nil {
					return err
				}
			}

			if row[i], err = storeValue(t, c, row[i]); err != nil {
				return err
			}
		}

		if err := ck.row(row, nil); err != nil {
			return err
		}

		if err := st.Insert(row); err != nil {
			return err
		}
	}

	return ck.done()
}
