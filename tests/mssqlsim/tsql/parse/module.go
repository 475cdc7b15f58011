package parse

import (
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/sqltypes"
)

// procedure parses CREATE or ALTER PROCEDURE; the body runs to the end of the batch.
func (p *parser) procedure(start int, orAlter, alter bool) Stmt {
	if start != 0 {
		p.failAt(p.toks[start], 111, 15, 1, "'CREATE/ALTER PROCEDURE' must be the first statement in a query batch.")
	}

	p.i++

	s := &CreateModuleStmt{Kind: "PROCEDURE", OrAlt: orAlter, Alter: alter, Obj: p.object()}
	paren := p.accept("(")
	for p.peek().kind == tokVar {
		q := ProcParam{Name: strings.ToLower(p.next().val)}
		p.declare(q.Name)
		p.accept("AS")

		q.Typ = p.typeName(1)
		if p.accept("=") {
			neg := p.accept("-")
			l, ok := p.literal()
			switch {
			case !ok:
				l = &LitExpr{sqltypes.NewNVarChar(p.name())}
				q.Deflt = l
			case neg:
				q.Deflt = &UnaryExpr{Op: '-', X: l}
			default:
				q.Deflt = l
			}
		}

		q.Output = p.accept("OUTPUT") || p.accept("OUT")
		p.accept("READONLY")
		s.Params = append(s.Params, q)

		if !p.accept(",") {
			break
		}
	}

	if paren {
		p.expect(")")
	}

	if p.accept("WITH") {
		for {
			if p.acceptSeq("EXECUTE", "AS") || p.acceptSeq("EXEC", "AS") {
				s.ExecuteAs = p.nameOrString()
			} else {
				p.expect("RECOMPILE")
			}

			if !p.accept(",") {
				break
			}
		}
	}

	s.Body = p.moduleBody()
	s.Text = strings.TrimSpace(p.src)

	return s
}

func (p *parser) view(start int, orAlter, alter bool) Stmt {
	if start != 0 {
		p.failAt(p.toks[start], 111, 15, 1, "'CREATE VIEW' must be the first statement in a query batch.")
	}

	p.i++
	s := &CreateModuleStmt{Kind: "VIEW", OrAlt: orAlter, Alter: alter, Obj: p.object()}
	if p.accept("(") {
		s.Cols = p.nameList()
	}

	if p.accept("WITH") {
		p.expectOneOf("SCHEMABINDING", "ENCRYPTION", "VIEW_METADATA")
	}

	p.expect("AS")

	var with []CTE
	if p.is("WITH") {
		with = p.ctes()
	}

	s.Q = p.queryAfterWith(with)
	p.accept(";")

	if p.peek().kind != tokEOF {
		p.failHere()
	}

	s.Text = strings.TrimSpace(p.src)

	return s
}

// moduleBody is AS and the rest of the batch.
func (p *parser) moduleBody() (body []Node) {
	p.expect("AS")

	for {
		for p.accept(";") {
		}

		if p.peek().kind == tokEOF {
			break
		}

		body = append(body, p.statement(false))
	}

	if len(body) == 0 {
		p.failHere()
	}

	return body
}

// trigger is CREATE TRIGGER … ON DATABASE.
func (p *parser) trigger(start int) Stmt {
	if start != 0 {
		p.failAt(p.toks[start], 111, 15, 1, "'CREATE TRIGGER' must be the first statement in a query batch.")
	}

	s := &CreateTriggerStmt{Name: p.name(), Text: strings.TrimSpace(p.src)}
	p.expect("ON")
	p.expect("DATABASE")
	p.expectOneOf("FOR", "AFTER")

	for more := true; more; more = p.accept(",") {
		s.Events = append(s.Events, strings.ToUpper(p.name()))
	}

	s.Body = p.moduleBody()

	return s
}
