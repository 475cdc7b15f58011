package tsql

import (
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/sqltypes"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tsql/errs"
)

// message sends one message of the present statement.
func (ex *exec) message(m sqltypes.Error, line int, proc string) {
	ex.out.Message(ex.placed(m, line, proc))
}

// placed is a message with its place: by default that of the present statement.
func (ex *exec) placed(m sqltypes.Error, line int, proc string) Message {
	if line == 0 {
		line = ex.line
	}

	if proc == "" {
		proc = ex.proc
	}

	return Message{
		Number:    m.Number,
		State:     m.State,
		Class:     m.Class,
		Text:      m.Message,
		Server:    ex.s.server,
		Procedure: proc,
		Line:      line,
	}
}

// done ends a statement on the wire.
func (ex *exec) done(cmd uint16, count int64, counted bool) {
	ex.s.rowCount = 0
	if counted {
		ex.s.rowCount = count
	}

	ex.out.Done(Done{Count: count, Counted: counted && !ex.s.opts.nocount, Command: cmd, InProc: ex.depth+ex.inSys > 0})
}

// infos sends the informational messages that a statement method returned with its success, and
// gives back real errors.
func (ex *exec) infos(err error) error {
	if err == nil || engine.Failed(err) {
		return err
	}

	for _, m := range engine.Messages(err) {
		ex.message(sqltypes.Error{Number: m.Number, Class: m.Class, State: m.State, Message: m.Message}, 0, "")
	}

	return nil
}

// report sends an error to the client and ends its statement.
func (ex *exec) report(se *errs.Error) {
	for _, m := range se.Before {
		ex.message(m, se.Line, se.Proc)
	}

	m := ex.placed(se.Msg, se.Line, se.Proc)
	m.NoWait = se.NoWait
	if m.Class >= 20 {
		ex.s.errors.fatal++
	} else {
		ex.s.errors.user++
	}

	ex.out.Message(m)
	ex.out.Done(Done{Failed: true, Command: cmdOther, InProc: ex.depth > 0})
}

// rowsOut sends a result set, or gives it to an enclosing INSERT … EXEC.
func (ex *exec) rowsOut(cols []Column, rows []engine.Row) {
	for e := ex; e != nil; e = e.parent {
		if e.collect != nil {
			e.collect.add(cols, rows)
			return
		}
	}

	if s, ok := ex.out.(SetSink); ok {
		s.Set(cols, rows)
		return
	}

	ex.out.Columns(cols)

	for _, r := range rows {
		ex.out.Row(r)
	}
}

// collector gathers the results of INSERT … EXEC.
type collector struct {
	width int
	rows  []engine.Row
	bad   bool
}

func (c *collector) add(cols []Column, rows []engine.Row) {
	if len(cols) != c.width {
		c.bad = true
		return
	}

	c.rows = append(c.rows, rows...)
}
