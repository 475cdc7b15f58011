package bind

import (
	"errors"

	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/sqltypes"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tsql/errs"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tsql/funcs"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tsql/parse"
)

// errStop ends a row loop early; boundQuery.each turns it into nil.
var errStop = errors.New("stop")

// errLimit ends a query that has reached its TOP.
var errLimit = errors.New("limit")

// boundQuery is a query ready to run.
type Query struct {
	Columns []Column
	// run produces the rows; up is the frame of the enclosing query.
	run func(up *frame, emit func(engine.Row) error) error
	// assigns tells that the query only sets variables: it emits a nil row per row.
	Assigns bool
	Into    *parse.ObjName
}

// each runs the query; emit may return errStop.
func (q *Query) each(up *frame, emit func(engine.Row) error) error {
	err := q.run(up, emit)
	if errors.Is(err, errStop) {
		return nil
	}

	return err
}

// all gives all rows.
func (q *Query) all(up *frame) ([]engine.Row, error) {
	var rows []engine.Row
	err := q.each(up, func(r engine.Row) error {
		rows = append(rows, r)
		return nil
	})

	return rows, err
}

// Each runs a query of a session's own, and gives a nil row per row where it only sets variables.
func (q *Query) Each(s Session, emit func(engine.Row) error) error {
	return q.each(&frame{s: s}, emit)
}

// All gives all rows of a query of a session's own.
func (q *Query) All(s Session) ([]engine.Row, error) { return q.all(&frame{s: s}) }

// subquery binds a query inside an expression; many columns are allowed for EXISTS only.
func (b *binder) subquery(sc *scope, q *parse.Query, exists bool) (*Query, error) {
	if q.Order != nil && !exists {
		if s, ok := q.Body.(*parse.SelectBody); (!ok || s.Top == nil) && q.Offset == nil {
			return nil, errOrderInSub(q.Line)
		}
	}

	bq, err := b.query(sc, q, nil)
	if err != nil {
		return nil, err
	}

	if bq.Assigns {
		return nil, errs.Bind(q.Line, 141, 15, 1,
			"A SELECT statement that assigns a value to a variable must not be combined with "+
				"data-retrieval operations.")
	}

	if !exists && len(bq.Columns) != 1 {
		return nil, errs.Bind(q.Line, 116, 16, 1,
			"Only one expression can be specified in the select list when the subquery is not introduced with EXISTS.")
	}

	return bq, nil
}

func errOrderInSub(line int) error {
	return errs.Bind(line, 1033, 15, 1,
		"The ORDER BY clause is invalid in views, inline functions, derived tables, subqueries, "+
			"and common table expressions, unless TOP, OFFSET or FOR XML is also specified.")
}

func (b *binder) scalarQuery(sc *scope, q *parse.Query) (bexpr, error) {
	bq, err := b.subquery(sc, q, false)
	if err != nil {
		return bexpr{}, err
	}

	t := bq.Columns[0].Type

	return bexpr{
		typ: t,
		eval: func(f *frame) (value, error) {
			v := sqltypes.Null(t)
			n := 0
			err := bq.each(f, func(r engine.Row) error {
				if n++; n > 1 {
					return errs.New(512, 16, 1,
						"Subquery returned more than 1 value. "+
							"This is not permitted when the subquery follows =, !=, <, "+
							"<= , >, >= or when the subquery is used as an expression.")
				}

				v = r[0]

				return nil
			})

			return v, err
		},
	}, nil
}

// query binds a query expression. parent is the enclosing scope, ctes what WITH has defined.
func (b *binder) query(parent *scope, q *parse.Query, ctes []*boundCTE) (*Query, error) {
	if err := b.enter(); err != nil {
		return nil, err
	}

	defer func() { b.depth-- }()

	if ctes == nil && parent != nil {
		ctes = parent.ctes
	}

	for i := range q.With {
		c := &q.With[i]
		for _, o := range q.With[:i] {
			if equalName(o.Name, c.Name) {
				return nil, errs.Bind(q.Line, 239, 16, 1, "Duplicate common table expression name '%s' was specified.",
					c.Name)
			}
		}

		ctes = append(ctes[:len(ctes):len(ctes)], &boundCTE{def: c, prev: ctes})
	}

	if s, ok := q.Body.(*parse.SelectBody); ok {
		return b.selectQuery(parent, q, s, ctes)
	}

	bq, err := b.body(parent, q.Body, ctes, q.Line)
	if err != nil {
		return nil, err
	}

	if q.Order == nil {
		return bq, nil
	}

	return b.orderSet(bq, q)
}

// body binds one side of a set operation.
func (b *binder) body(parent *scope, qb parse.QueryBody, ctes []*boundCTE, line int) (*Query, error) {
	switch qb := qb.(type) {
	case *parse.SelectBody:
		return b.selectQuery(parent, &parse.Query{Body: qb, Line: qb.Line}, qb, ctes)
	case *parse.ValuesBody:
		return b.values(parent, qb, ctes)
	case *parse.SetOp:
		l, err := b.body(parent, qb.L, ctes, line)
		if err != nil {
			return nil, err
		}

		r, err := b.body(parent, qb.R, ctes, line)
		if err != nil {
			return nil, err
		}

		return combine(qb.Op, l, r, line)
	}

	return nil, errs.Bind(line, 102, 15, 1, "Incorrect syntax near 'SELECT'.")
}

// combine is a set operation.
func combine(op string, l, r *Query, line int) (*Query, error) {
	if len(l.Columns) != len(r.Columns) {
		return nil, errs.Bind(line, 205, 16, 1,
			"All queries combined using a UNION, INTERSECT or EXCEPT operator must have an equal number of "+
				"expressions in their target lists.")
	}

	if l.Assigns || r.Assigns {
		return nil, errs.Bind(line, 141, 15, 1,
			"A SELECT statement that assigns a value to a variable must not be combined with "+
				"data-retrieval operations.")
	}

	cols := make([]Column, len(l.Columns))
	for i := range cols {
		if err := comparable(l.Columns[i].Type, r.Columns[i].Type); err != nil {
			return nil, err
		}

		cols[i] = Column{
			Name:     l.Columns[i].Name,
			Type:     funcs.WireType(sqltypes.Unify(l.Columns[i].Type, r.Columns[i].Type)),
			Nullable: l.Columns[i].Nullable || r.Columns[i].Nullable,
		}
	}

	fit := func(row engine.Row) (engine.Row, error) {
		out := row
		for i := range row {
			v, err := sqltypes.Coerce(row[i], cols[i].Type)
			if err != nil {
				return nil, err
			}

			if v != row[i] {
				if &out[0] == &row[0] {
					out = append(engine.Row(nil), row...)
				}

				out[i] = v
			}
		}

		return out, nil
	}
	q := &Query{Columns: cols, Into: l.Into}
	q.run = func(up *frame, emit func(engine.Row) error) error {
		seen := map[string]bool{}
		var key []byte

		keyOf := func(r engine.Row) string {
			key = key[:0]
			for i := range r {
				key = r[i].AppendKey(key)
			}

			return string(key)
		}
		pass := func(distinct bool, keep func(string) bool) func(engine.Row) error {
			return func(r engine.Row) error {
				r, err := fit(r)
				if err != nil {
					return err
				}

				if distinct {
					k := keyOf(r)
					if seen[k] || (keep != nil && !keep(k)) {
						return nil
					}

					seen[k] = true
				}

				return emit(r)
			}
		}
		switch op {
		case "UNION ALL", "UNION":
			p := pass(op == "UNION", nil)
			if err := l.run(up, p); err != nil {
				return err
			}

			return r.run(up, p)
		}

		right := map[string]bool{}
		if err := r.each(up, func(row engine.Row) error {
			row, err := fit(row)
			if err == nil {
				right[keyOf(row)] = true
			}

			return err
		}); err != nil {
			return err
		}

		return l.run(up, pass(true, func(k string) bool { return right[k] == (op == "INTERSECT") }))
	}

	return q, nil
}

func (b *binder) values(parent *scope, vb *parse.ValuesBody, ctes []*boundCTE) (*Query, error) {
	sc := &scope{parent: parent, ctes: ctes, noAgg: true, noWin: true}

	rows := make([][]bexpr, len(vb.Rows))
	cols := make([]Column, len(vb.Rows[0]))
	for i, r := range vb.Rows {
		l, err := b.exprs(sc, r)
		if err != nil {
			return nil, err
		}

		rows[i] = l
		for j := range l {
			cols[j].Type = sqltypes.Unify(cols[j].Type, l[j].typ)
			cols[j].Nullable = cols[j].Nullable || !l[j].notNull
		}
	}

	for j := range cols {
		cols[j].Type = funcs.WireType(cols[j].Type)
	}

	return &Query{
		Columns: cols,
		run: func(up *frame, emit func(engine.Row) error) error {
			f := &frame{s: up.s, up: up}
			for _, l := range rows {
				row := make(engine.Row, len(l))
				for j := range l {
					v, err := coerceTo(l[j].eval, f, cols[j].Type)
					if err != nil {
						return err
					}

					row[j] = v
				}

				if err := emit(row); err != nil {
					return err
				}
			}

			return nil
		},
	}, nil
}

// orderSet sorts the result of a set operation by output columns.
func (b *binder) orderSet(bq *Query, q *parse.Query) (*Query, error) {
	type key struct {
		at   int
		desc bool
	}
	keys := make([]key, len(q.Order))
	for i, o := range q.Order {
		at, ok, err := outputColumn(bq.Columns, o.X, q.Line)
		if err != nil {
			return nil, err
		}

		if !ok {
			return nil, errs.Bind(q.Line, 104, 16, 1,
				"ORDER BY items must appear in the select list if the statement contains a UNION, "+
					"INTERSECT or EXCEPT operator.")
		}

		keys[i] = key{at: at, desc: o.Desc}
	}

	off, err := b.offset(q)
	if err != nil {
		return nil, err
	}

	inner := bq.run
	out := *bq
	out.run = func(up *frame, emit func(engine.Row) error) error {
		var rows []engine.Row
		if err := inner(up, func(r engine.Row) error {
			rows = append(rows, r)
			return nil
		}); err != nil && !errors.Is(err, errStop) {
			return err
		}

		sortBy(rows, func(x, y engine.Row) int {
			for _, k := range keys {
				if c := sqltypes.Order(x[k.at], y[k.at]); c != 0 {
					if k.desc {
						return -c
					}

					return c
				}
			}

			return 0
		})

		lo, hi, err := off(up, len(rows))
		if err != nil {
			return err
		}

		for _, r := range rows[lo:hi] {
			if err := emit(r); err != nil {
				return err
			}
		}

		return nil
	}

	return &out, nil
}

// outputColumn finds the output column that an ORDER BY item names by number or by name.
func outputColumn(cols []Column, x parse.Expr, line int) (int, bool, error) {
	switch x := x.(type) {
	case *parse.LitExpr:
		if !x.V.Type().IsInteger() || x.V.IsNull() {
			return 0, false, errs.Bind(line, 408, 16, 1,
				"A constant expression was encountered in the ORDER BY list, position 1.")
		}

		n := x.V.Int64()
		if n < 1 || n > int64(len(cols)) {
			return 0, false, errs.Bind(line, 108, 16, 1,
				"The ORDER BY position number %d is out of range of the number of items in the select list.", n)
		}

		return int(n) - 1, true, nil
	case *parse.ColExpr:
		if len(x.Qual) > 0 {
			return 0, false, nil
		}

		for i := range cols {
			if cols[i].Name != "" && equalName(cols[i].Name, x.Name) {
				return i, true, nil
			}
		}
	}

	return 0, false, nil
}

// offset binds OFFSET and FETCH and gives the bounds for n rows.
func (b *binder) offset(q *parse.Query) (func(up *frame, n int) (lo, hi int, err error), error) {
	if q.Offset == nil {
		return func(_ *frame, n int) (int, int, error) { return 0, n, nil }, nil
	}

	off, err := b.expr(nil, q.Offset)
	if err != nil {
		return nil, err
	}

	var fetch *bexpr
	if q.Fetch != nil {
		e, err := b.expr(nil, q.Fetch)
		if err != nil {
			return nil, err
		}

		fetch = &e
	}

	return func(up *frame, n int) (int, int, error) {
		v, err := asBigInt(off.eval, up)
		if err != nil {
			return 0, 0, err
		}

		if v < 0 {
			return 0, 0, errs.New(10742, 15, 1, "The offset specified in a OFFSET clause may not be negative.")
		}

		lo := int(min(v, int64(n)))
		hi := n
		if fetch != nil {
			c, err := asBigInt(fetch.eval, up)
			if err != nil {
				return 0, 0, err
			}

			if c < 1 {
				return 0, 0, errs.New(10744, 15, 1,
					"The number of rows provided for a FETCH clause must be greater then zero.")
			}

			if c < int64(n-lo) {
				hi = lo + int(c)
			}
		}

		return lo, hi, nil
	}, nil
}

func asBigInt(e evalFunc, f *frame) (int64, error) {
	v, err := e(f)
	if err == nil {
		v, err = sqltypes.Cast(v, sqltypes.TBigInt, 0)
	}

	return v.Int64(), err
}
