package bind

import (
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/sqltypes"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tsql/parse"
)

// dep is something that a bound query or expression depends on.
type dep struct {
	variable string
	typ      sqltypes.Type
	obj      parse.ObjName
	table    *Object
	def      *engine.Table // of a table in memory, as it was bound
}

// Plan is a bound query, condition or expression. It can run again for as long as it is current, in the session that
// it was bound in: it may hold the work table of a recursive query.
type Plan struct {
	Query *Query
	// Pure is set when the result depends on nothing but the rows of system views.
	Pure bool
	cond condFunc
	expr bexpr
	deps []dep
}

func (b *binder) plan(p Plan, err error) (*Plan, error) {
	if err != nil {
		return nil, err
	}

	p.deps = b.deps
	p.Pure = !b.impure

	return &p, nil
}

// NewQuery binds a query.
func NewQuery(s Session, q *parse.Query) (*Plan, error) {
	b := &binder{s: s}
	bq, err := b.query(nil, q, nil)

	return b.plan(Plan{Query: bq}, err)
}

// NewCondition binds a search condition outside a query.
func NewCondition(s Session, x parse.Expr) (*Plan, error) {
	b := &binder{s: s}
	c, err := b.cond(nil, x)

	return b.plan(Plan{cond: c}, err)
}

// NewExpression binds an expression outside a query.
func NewExpression(s Session, x parse.Expr) (*Plan, error) {
	b := &binder{s: s}
	e, err := b.expr(nil, x)

	return b.plan(Plan{expr: e}, err)
}

// Holds tells whether a condition is true.
func (p *Plan) Holds(s Session) (bool, error) {
	t, err := p.cond(&frame{s: s})
	return t == isTrue, err
}

// Value evaluates an expression.
func (p *Plan) Value(s Session) (sqltypes.Value, error) { return p.expr.eval(&frame{s: s}) }

// Current tells whether a plan still means what its text means now. An error is one of access.
func (p *Plan) Current(s Session) (bool, error) {
	for i := range p.deps {
		d := &p.deps[i]
		if d.variable != "" {
			v := s.Variable(d.variable)
			switch {
			case v == nil:
				return false, nil
			case d.table != nil:
				if v.Table == nil || v.Table.Def() != d.def {
					return false, nil
				}
			case v.Table != nil || v.Type != d.typ:
				return false, nil
			}

			continue
		}

		switch r := d.table; {
		case r.View != nil:
		case r.Mem != nil:
			now, err := s.Resolve(d.obj)
			if err != nil {
				return false, err
			}

			if now.Mem.Def() != d.def {
				return false, nil
			}
		default:
			now, err := s.Resolve(d.obj)
			if err != nil {
				return false, err
			}

			if now.DB != r.DB || now.Table != r.Table || (now.Module == nil) != (r.Module == nil) {
				return false, nil
			}

			if r.Module != nil && (now.Module.ID != r.Module.ID || now.Module.Text != r.Module.Text) {
				return false, nil
			}

			if err := s.MayRead(now); err != nil {
				return false, err
			}
		}
	}

	return true, nil
}

// Evaluate gives the value of an expression that is needed once.
func Evaluate(s Session, x parse.Expr) (value, error) {
	e, err := (&binder{s: s}).expr(nil, x)
	if err != nil {
		return value{}, err
	}

	return e.eval(&frame{s: s})
}

// CheckView binds the query of a view that is being made.
func CheckView(s Session, q *parse.Query, line int) error {
	if q.Order != nil {
		if sb, ok := q.Body.(*parse.SelectBody); !ok || sb.Top == nil {
			return errOrderInSub(line)
		}
	}

	_, err := (&binder{s: s}).query(nil, q, nil)

	return err
}
