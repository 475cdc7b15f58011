package tsql

import (
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/sqltypes"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tsql/errs"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tsql/funcs"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tsql/parse"
)

// throw is THROW.
func (ex *exec) throw(s *parse.ThrowStmt) error {
	if s.Number == nil {
		if len(ex.s.caught) == 0 {
			return &errs.Error{
				Msg: *sqltypes.Errf(10704, 15, 1,
					"To rethrow an error, a THROW statement must be used inside a CATCH block. "+
						"Insert the THROW statement inside a CATCH block, or add error parameters to the "+
						"THROW statement."),
				Abort: true,
			}
		}

		e := *ex.s.caught[len(ex.s.caught)-1]
		e.Abort = true
		e.Uncatchable = false
		e.Raised = false

		return &e
	}

	n, err := ex.scalar(s.Number)
	if err == nil {
		n, err = sqltypes.Cast(n, sqltypes.TInt, 0)
	}

	if err != nil {
		return err
	}

	t, err := ex.text(s.Msg)
	if err != nil {
		return err
	}

	st, err := ex.scalar(s.State)
	if err == nil {
		st, err = sqltypes.Cast(st, sqltypes.TInt, 0)
	}

	if err != nil {
		return err
	}

	if n.Int64() < 50000 {
		return errs.New(35100, 16, 10,
			"Error number %d in the THROW statement is outside the valid range. "+
				"Specify an error number in the valid range of 50000 to 2147483647.", n.Int64())
	}

	return &errs.Error{
		Msg:   sqltypes.Error{Number: int32(n.Int64()), Class: 16, State: uint8(st.Int64()), Message: t},
		Abort: true,
	}
}

// raiserror is RAISERROR.
func (ex *exec) raiserror(s *parse.RaiseStmt) error {
	v, err := ex.scalar(s.Msg)
	if err != nil {
		return err
	}

	sev, err := ex.scalar(s.Severity)
	if err == nil {
		sev, err = sqltypes.Cast(sev, sqltypes.TInt, 0)
	}

	if err != nil {
		return err
	}

	st, err := ex.scalar(s.State)
	if err == nil {
		st, err = sqltypes.Cast(st, sqltypes.TInt, 0)
	}

	if err != nil {
		return err
	}

	args := make([]value, len(s.Args))
	for i, a := range s.Args {
		if args[i], err = ex.scalar(a); err != nil {
			return err
		}
	}

	number := int32(50000)
	text := ""
	if v.Type().IsString() {
		if text, err = funcs.FormatMessage(v.Text(), args); err != nil {
			return err
		}
	} else {
		n, err := sqltypes.Cast(v, sqltypes.TInt, 0)
		if err != nil {
			return err
		}

		m, ok := ex.userMessage(int32(n.Int64()))
		if ok {
			if text, err = funcs.FormatMessage(m.Text, args); err != nil {
				return err
			}

			number = m.ID
			if sev.Int64() < 0 {
				sev = sqltypes.NewInt(int32(m.Severity))
			}

			s = &parse.RaiseStmt{Log: s.Log || m.Logged, Nowait: s.Nowait, Seterr: s.Seterr}
		}

		if !ok {
			return errs.New(18054, 16, 1,
				"Error %d, severity %d, state %d was raised, but no message with that error number was found in "+
					"sys.messages. If error is larger than 50000, make sure the user-defined message is added using "+
					"sp_addmessage.", n.Int64(), sev.Int64(), st.Int64())
		}
	}

	class := max(min(sev.Int64(), 25), 0)

	state := st.Int64()
	if state < 0 {
		state = 1
	}

	if class > 18 {
		if err := ex.do(func() error {
			if ok, _ := ex.in.IsServerRoleMember(ex.s.id, "sysadmin", ""); !ok || !s.Log {
				return errs.New(2754, 16, 1,
					"Error severity levels greater than 18 can only be specified by members of the sysadmin role, "+
						"using the WITH LOG option.")
			}

			return nil
		}); err != nil {
			return err
		}
	}

	m := sqltypes.Error{Number: number, Class: uint8(class), State: uint8(min(state, 255)), Message: text}
	if s.Log {
		_ = ex.do(func() error {
			ex.in.RaiseLog(ex.hst, ex.s.id, number, text)
			return nil
		})
	}

	if class <= 10 {
		info := ex.placed(m, 0, "")
		info.NoWait = s.Nowait
		ex.out.Message(info)

		ex.s.lastError = 0
		if s.Seterr {
			ex.s.lastError = number
		}

		return nil
	}

	return &errs.Error{Msg: m, Raised: true, NoWait: s.Nowait}
}
