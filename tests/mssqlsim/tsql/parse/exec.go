package parse

import (
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/sqltypes"
)

// execStatement parses what follows EXEC, or a bare procedure call.
func (p *parser) execStatement(t token) Stmt {
	s := &ExecStmt{Line: t.line}
	if p.accept("(") {
		s.Text = p.value()
		p.expect(")")

		if p.is("AS", "AT") {
			p.failHere()
		}

		return s
	}

	if v := p.peek(); v.kind == tokVar {
		p.i++
		if p.accept("=") {
			s.Ret = p.use(v, false)
			if w := p.peek(); w.kind == tokVar {
				p.i++
				s.ProcVar = p.use(w, false)
			} else {
				s.Proc = p.object()
			}
		} else {
			s.ProcVar = p.use(v, false)
		}
	} else {
		s.Proc = p.object()
	}

	if p.endOfArgs() {
		return s
	}

	for {
		var a ExecArg
		if v := p.peek(); v.kind == tokVar && p.peekAt(1).kw == "=" {
			a.Name = strings.ToLower(v.val)
			p.i += 2
		}

		v := p.peek()
		switch {
		case p.accept("DEFAULT"):
			a.Deflt = true
		case v.kind == tokVar:
			p.i++
			a.X = &VarExpr{Name: p.use(v, false), Line: v.line}
			if p.accept("OUTPUT") || p.accept("OUT") {
				a.Output = true
			}
		case (v.kind == tokIdent && v.kw != "NULL") || v.kind == tokQuoted:
			// a bare word is a string; words such as ON are allowed
			p.i++
			a.X = &LitExpr{sqltypes.NewNVarChar(v.val)}
		default:
			neg := false
			for p.is("-", "+") {
				neg = neg != (p.next().kw == "-")
			}

			l, ok := p.literal()
			if !ok {
				p.failHere()
			}

			if neg {
				a.X = &UnaryExpr{Op: '-', X: l}
			} else {
				a.X = l
			}
		}

		s.Args = append(s.Args, a)

		if !p.accept(",") {
			break
		}
	}

	if p.acceptSeq("WITH", "RECOMPILE") || p.isSeq("WITH", "RESULT", "SETS") {
		if p.is("WITH") {
			p.failHere()
		}
	}

	return s
}

// endOfArgs tells that a procedure call has no arguments: the next token starts a statement.
func (p *parser) endOfArgs() bool {
	t := p.peek()
	switch t.kind {
	case tokEOF:
		return true
	case tokOp:
		return t.kw != "-" && t.kw != "+"
	case tokIdent:
		switch t.kw {
		case "NULL", "DEFAULT", "ON", "OFF":
			return false
		}

		return Reserved(t.kw)
	}

	return false
}

func (p *parser) dbccStatement() Stmt {
	p.expect("DBCC")

	t := p.peek()
	if t.kind != tokIdent {
		p.failHere()
	}

	p.i++
	s := &DBCCStmt{Verb: t.kw}
	if p.accept("(") {
		for !p.accept(")") {
			v := p.peek()
			if p.isName() || v.kind == tokString || v.kind == tokNString {
				p.i++
				s.Args = append(s.Args, &LitExpr{sqltypes.NewNVarChar(v.val)})
			} else {
				s.Args = append(s.Args, p.value())
			}

			if !p.accept(",") {
				p.expect(")")
				break
			}
		}
	}

	if p.accept("WITH") {
		for {
			s.Quiet = s.Quiet || p.is("NO_INFOMSGS")
			p.name()
			p.optionValue()

			if !p.accept(",") {
				break
			}
		}
	}

	return s
}
