package tsql

import (
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tsql/errs"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tsql/param"
)

// userMessage finds a message of sp_addmessage.
func (ex *exec) userMessage(number int32) (found engine.UserMessage, ok bool) {
	_ = ex.do(func() error {
		for _, m := range ex.in.UserMessages(ex.hst, ex.s.id) {
			if m.ID == number {
				found = m
				ok = true
			}
		}

		return nil
	})

	return found, ok
}

func (ex *exec) spAddMessage(args []param.Arg) error {
	a, err := param.Named("sp_addmessage", args, "@msgnum", "@severity", "@msgtext", "@lang", "@with_log", "@replace")
	if err != nil {
		return err
	}

	number, err := a.Int(0, 0)
	if err != nil {
		return err
	}

	severity, err := a.Int(1, 0)
	if err != nil {
		return err
	}

	if lang := a.Text(3); lang != "" && !equalName(lang, "us_english") && !equalName(lang, "english") {
		return errs.New(15279, 16, 1,
			"You must add the us_english version of this message before you can add the '%s' version.", lang)
	}

	m := engine.UserMessage{
		ID:       int32(number),
		Severity: int(severity),
		Text:     a.Text(2),
		Logged:   strings.EqualFold(a.Text(4), "true"),
	}

	return ex.serverDDL(func() error {
		return ex.in.AddMessage(ex.hst, ex.s.id, m, strings.EqualFold(a.Text(5), "replace"))
	})
}

func (ex *exec) spDropMessage(args []param.Arg) error {
	a, err := param.Named("sp_dropmessage", args, "@msgnum", "@lang")
	if err != nil {
		return err
	}

	number, err := a.Int(0, 0)
	if err != nil {
		return err
	}

	return ex.serverDDL(func() error { return ex.in.DropMessage(ex.hst, ex.s.id, int32(number)) })
}
