package bind

import (
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/sqltypes"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tsql/parse"
)

// Output is a bound OUTPUT clause.
type Output struct {
	Columns []Column
	items   []boundItem
}

// NewOutput binds OUTPUT over inserted and, where there is one, deleted.
func NewOutput(s Session, items []parse.SelectItem, t *engine.Table, deleted bool) (*Output, error) {
	sc := &scope{noAgg: true, noWin: true}
	cols := ColumnsOf(t)
	if _, err := sc.addSource(&source{alias: "inserted", cols: cols}, nil); err != nil {
		return nil, err
	}

	if deleted {
		if _, err := sc.addSource(&source{alias: "deleted", cols: cols}, nil); err != nil {
			return nil, err
		}
	}

	bs := &boundSelect{}
	if err := (&binder{s: s}).items(sc, &parse.SelectBody{Items: items}, bs); err != nil {
		return nil, err
	}

	return &Output{items: bs.items, Columns: bs.cols}, nil
}

// Row evaluates the clause for a changed row.
func (o *Output) Row(s Session, ins, del engine.Row) (engine.Row, error) {
	f := &frame{s: s, rows: []engine.Row{ins, del}}
	row := make(engine.Row, len(o.items))
	for i := range o.items {
		v, err := o.items[i].eval(f)
		if err == nil {
			v, err = sqltypes.Coerce(v, o.Columns[i].Type)
		}

		if err != nil {
			return nil, err
		}

		row[i] = v
	}

	return row, nil
}

// NewCheck binds the condition of a CHECK constraint; what it gives tells whether a row violates it.
func NewCheck(s Session, t *engine.Table, x parse.Expr) (func(engine.Row) (bool, error), error) {
	sc := &scope{noAgg: true, noWin: true}
	if _, err := sc.addSource(&source{alias: t.Name, cols: ColumnsOf(t)}, nil); err != nil {
		return nil, err
	}

	cond, err := (&binder{s: s}).cond(sc, x)
	if err != nil {
		return nil, err
	}

	return func(r engine.Row) (bool, error) {
		ok, err := cond(&frame{s: s, rows: []engine.Row{r}})
		return ok == isFalse, err
	}, nil
}
