package tsql

import (
	"errors"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/sqltypes"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tsql/bind"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tsql/errs"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tsql/param"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tsql/parse"
)

// callRequest is an RPC by name.
func (ex *exec) callRequest(r Request) error {
	o, ok := parse.SplitName(r.Proc)
	args := make([]param.Arg, len(r.Params))
	for i, p := range r.Params {
		args[i] = param.Arg{Name: strings.ToLower(p.Name), Value: p.Value}
		if p.Output {
			args[i].Output = p.Name
		}
	}

	ex.out = &inProc{ex.out}
	fail := func(err error) error {
		if quit := (*errQuit)(nil); errors.As(err, &quit) {
			return err
		}

		_, err = ex.failed(errs.Of(err))

		return err
	}
	if !ok {
		if err := fail(errs.New(2812, 16, 62, "Could not find stored procedure '%s'.", r.Proc)); err != nil {
			return err
		}

		ex.out.Done(Done{Failed: true, Command: cmdExec, Proc: true})

		return nil
	}

	end, _, err := ex.call(o, args)
	failed := err != nil
	if failed {
		if err := fail(err); err != nil {
			return err
		}
	}

	ex.batchEnd()
	ex.out.ReturnStatus(end.status)

	for _, a := range args {
		if a.Output == "" {
			continue
		}

		if v, ok := end.outputs[a.Name]; ok {
			ex.out.ReturnValue(a.Output, v)
		}
	}

	ex.out.Done(Done{Failed: failed, Command: cmdExec, Proc: true})

	return nil
}

// inProc marks every DONE as inside a procedure.
type inProc struct{ ResultSink }

// Done implements ResultSink.
func (p *inProc) Done(d Done) {
	d.InProc = !d.Proc
	p.ResultSink.Done(d)
}

// parameterised runs a statement with parameters (sp_executesql and the prepared forms).
func (ex *exec) parameterised(r Request) error {
	params, err := parse.Declaration(r.Declaration)
	ex.out = &inProc{ex.out}
	finish := func(failed bool) error {
		ex.batchEnd()
		ex.out.ReturnStatus(0)

		for i, p := range r.Params {
			if !p.Output {
				continue
			}

			name := strings.ToLower(p.Name)
			if name == "" && i < len(params) {
				name = params[i].Name
			}

			if v := ex.vars.get(name); v != nil && v.Table == nil {
				ex.out.ReturnValue(p.Name, v.Value)
			}
		}

		ex.out.Done(Done{Failed: failed, Command: cmdExec, Proc: true})

		return nil
	}

	if err == nil {
		err = ex.declareParams(params, r.Params)
	}

	if err != nil {
		ex.report(errs.Of(err))
		return finish(true)
	}

	b, perr := ex.s.cache.Parse(r.SQL)
	if perr == nil {
		perr = ex.unknownVariable(b)
	}

	if perr != nil {
		ex.report(perr)
		ex.s.lastError = perr.Msg.Number

		return finish(true)
	}

	if _, err := ex.list(b.Body); err != nil {
		return err
	}

	return finish(false)
}

// declareParams makes the variables of a parameterised statement.
func (ex *exec) declareParams(params []parse.ProcParam, vals []Param) error {
	for i, v := range vals {
		name := strings.ToLower(v.Name)
		if name == "" {
			if i >= len(params) {
				return errs.New(8144, 16, 2, "Procedure or function has too many arguments specified.")
			}

			name = params[i].Name
		}

		if !strings.HasPrefix(name, "@") {
			name = "@" + name
		}

		typ := v.Value.Type()
		found := len(params) == 0
		for _, p := range params {
			if p.Name == name {
				typ = p.Typ
				found = true
			}
		}

		if !found {
			return errs.New(8145, 16, 1, "%s is not a parameter for procedure .", name)
		}

		if typ.ID == sqltypes.Unknown {
			typ = sqltypes.TNVarChar(4000)
		}

		w, err := param.Convert(v.Value, typ)
		if err != nil {
			return err
		}

		ex.vars[name] = &bind.Variable{Type: typ, Value: w}
	}

	for _, p := range params {
		if ex.vars.get(p.Name) != nil {
			continue
		}

		return errs.New(8178, 16, 1,
			"The parameterized query '(%s)' expects the parameter '%s', which was not supplied.", p.Name, p.Name)
	}

	return nil
}

// request runs the three forms of a request.
func (ex *exec) request(r Request) error {
	switch {
	case r.SQL == "" && r.Proc != "":
		return ex.callRequest(r)
	case len(r.Params) > 0 || r.Declaration != "":
		return ex.parameterised(r)
	}

	b, perr := ex.s.parse(r.SQL)
	if perr == nil {
		perr = ex.unknownVariable(b)
	}

	if perr != nil {
		ex.report(perr)
		ex.s.lastError = perr.Msg.Number

		return nil
	}

	_, err := ex.list(b.Body)
	ex.batchEnd()

	return err
}

// unknownVariable finds a variable that the batch uses without declaring it (137).
func (ex *exec) unknownVariable(b *parse.Batch) *errs.Error {
	for _, u := range b.Free {
		if ex.vars.get(u.Name) == nil {
			if u.Table {
				return errs.Bind(u.Line, 1087, 15, 2, "Must declare the table variable \"%s\".", u.Name)
			}

			return errs.Bind(u.Line, 137, 15, 2, "Must declare the scalar variable \"%s\".", u.Name)
		}
	}

	return nil
}

// batchEnd rolls a doomed transaction back, as the product does at the end of a batch.
func (ex *exec) batchEnd() {
	if !ex.s.doomed {
		return
	}

	ex.rollbackAll()
	ex.message(
		*sqltypes.Errf(3998, 16, 1,
			"Uncommittable transaction is detected at the end of the batch. The transaction is rolled back."),
		0,
		"",
	)
	ex.out.Done(Done{Failed: true, Command: cmdOther})
}
