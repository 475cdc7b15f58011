package tsql

import (
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tsql/bind"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tsql/parse"
)

// plan is a bound query, condition or expression that a session keeps for the next run of the same text.
type plan struct {
	*bind.Plan
	db engine.DatabaseID
	memo
}

// maxPlans bounds the plans of a session; when it is reached, all are dropped.
const maxPlans = 256

// planFor gives the plan of a part of the syntax tree, bound anew when anything that it depends on
// has changed. It runs inside do.
func (ex *exec) planFor(key any, fresh func() (*bind.Plan, error)) (*plan, error) {
	if p, err := ex.kept(key); p != nil || err != nil {
		return p, err
	}

	return ex.bound(key, fresh)
}

// kept gives the plan that the session has, nil when there is none or it is out of date.
func (ex *exec) kept(key any) (*plan, error) {
	p := ex.s.plans[key]
	if p == nil {
		return nil, nil
	}

	if db, _ := ex.in.CurrentDatabase(ex.s.id); p.db != db {
		return nil, nil
	}

	if ok, err := p.Current(ex); !ok {
		return nil, err
	}

	return p, nil
}

// bound makes a plan and keeps it.
func (ex *exec) bound(key any, fresh func() (*bind.Plan, error)) (*plan, error) {
	db, _ := ex.in.CurrentDatabase(ex.s.id)

	b, err := fresh()
	if err != nil {
		return nil, err
	}

	p := &plan{Plan: b, db: db}

	if len(ex.s.plans) >= maxPlans || ex.s.plans == nil {
		ex.s.plans = make(map[any]*plan, 16)
	}

	ex.s.plans[key] = p

	return p, nil
}

// planOf binds a query, or takes the session's plan of it. It runs inside do.
func (ex *exec) planOf(q *parse.Query) (*plan, error) {
	if p, err := ex.kept(q); p != nil || err != nil {
		return p, err
	}

	return ex.bound(q, func() (*bind.Plan, error) { return bind.NewQuery(ex, q) })
}

// bindCached is the query of planOf.
func (ex *exec) bindCached(q *parse.Query) (*bind.Query, error) {
	p, err := ex.planOf(q)
	if err != nil {
		return nil, err
	}

	return p.Query, nil
}
