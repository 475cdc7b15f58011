package jobs

import (
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/sqltypes"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tsql/errs"
)

func (c *Call) addCategory() error {
	name := c.string("@name")
	class := max(1, 1+slices.Index([]string{"JOB", "ALERT", "OPERATOR"}, strings.ToUpper(c.string("@class"))))
	if slices.ContainsFunc(c.a.Categories, func(x *engine.Category) bool {
		return x.Class == class && sqltypes.EqualText(x.Name, name)
	}) {
		return alreadyThere("@name", name)
	}

	n := &engine.Category{ID: c.in.NewID(c.id), Class: class, Type: 1, Name: name}
	c.in.ChangeAgent(c.id, func(a *engine.Agent) { a.Categories = append(a.Categories, n) })

	return c.err
}

func (c *Call) deleteCategory() error {
	name := c.string("@name")
	i := slices.IndexFunc(c.a.Categories, func(x *engine.Category) bool { return sqltypes.EqualText(x.Name, name) })
	if i < 0 {
		return noSuch("@name", name)
	}

	gone := c.a.Categories[i].ID
	if gone < 100 {
		return errs.New(14276, 16, 1, "'%s' is a permanent JOB category and cannot be deleted.", name)
	}

	c.in.ChangeAgent(c.id, func(a *engine.Agent) {
		a.Categories = slices.DeleteFunc(a.Categories, func(x *engine.Category) bool { return x.ID == gone })
		for i, j := range a.Jobs {
			if j.Category == gone {
				a.Jobs[i] = copyJob(j)
				a.Jobs[i].Category = 0
			}
		}
	})

	return c.err
}

func (c *Call) operator() *engine.Operator {
	name := c.string("@name")
	for _, o := range c.a.Operators {
		if sqltypes.EqualText(o.Name, name) {
			return o
		}
	}

	return nil
}

func (c *Call) addOperator() error {
	if o := c.operator(); o != nil {
		return alreadyThere("@name", o.Name)
	}

	o := &engine.Operator{ID: c.in.NewID(c.id), Name: c.string("@name"), Enabled: true}
	c.flag("@enabled", &o.Enabled)
	c.text("@email_address", &o.Email)
	c.in.ChangeAgent(c.id, func(a *engine.Agent) { a.Operators = append(a.Operators, o) })

	return c.err
}

func (c *Call) updateOperator() error {
	o := c.operator()
	if o == nil {
		return noSuch("@name", c.string("@name"))
	}

	next := *o
	c.text("@new_name", &next.Name)
	c.flag("@enabled", &next.Enabled)
	c.text("@email_address", &next.Email)
	c.in.ChangeAgent(c.id, func(a *engine.Agent) {
		for i := range a.Operators {
			if a.Operators[i].ID == next.ID {
				a.Operators[i] = &next
			}
		}
	})

	return c.err
}

func (c *Call) deleteOperator() error {
	o := c.operator()
	if o == nil {
		return noSuch("@name", c.string("@name"))
	}

	c.in.ChangeAgent(c.id, func(a *engine.Agent) {
		a.Operators = slices.DeleteFunc(a.Operators, func(x *engine.Operator) bool { return x.ID == o.ID })
	})

	return c.err
}
