package parse

import "strings"

func (p *parser) declareStatement() Stmt {
	p.expect("DECLARE")

	s := &DeclareStmt{}
	for {
		t := p.peek()
		if t.kind != tokVar || strings.HasPrefix(t.val, "@@") {
			p.failHere()
		}

		p.i++
		d := VarDecl{Name: strings.ToLower(t.val), Line: t.line}
		p.accept("AS")

		if p.accept("TABLE") {
			def := p.tableDefinition()
			d.Table = &def
		} else {
			d.Typ = p.typeName(1)
			if p.accept("=") {
				d.Init = p.value()
			}
		}

		s.Vars = append(s.Vars, d)
		if p.declared[d.Name] {
			p.failAt(t, 134, 15, 2,
				"The variable name '%s' has already been declared. Variable names must be unique within a query "+
					"batch or stored procedure.", t.val)
		}

		p.declare(d.Name)

		if !p.accept(",") {
			return s
		}
	}
}

func (p *parser) setStatement() Stmt {
	p.expect("SET")

	if t := p.peek(); t.kind == tokVar {
		p.i++
		s := &SetVarStmt{Name: p.use(t, false), Line: t.line}
		s.Op = p.assignOp()
		s.X = p.value()

		return s
	}

	if p.acceptSeq("TRANSACTION", "ISOLATION", "LEVEL") {
		start := p.i
		switch p.expectOneOf("READ", "REPEATABLE", "SNAPSHOT", "SERIALIZABLE") {
		case "READ":
			p.expectOneOf("COMMITTED", "UNCOMMITTED")
		case "REPEATABLE":
			p.expect("READ")
		}

		return &SetOptStmt{Names: []string{"TRANSACTION ISOLATION LEVEL"}, Value: strings.ToUpper(p.source(start))}
	}

	if p.accept("IDENTITY_INSERT") {
		o := p.object()
		v := "OFF"
		if p.onOff() {
			v = "ON"
		}

		return &SetOptStmt{Names: []string{"IDENTITY_INSERT", o.DB, o.Schema, o.Name}, Value: v}
	}

	if p.accept("STATISTICS") {
		for {
			p.expectOneOf("IO", "TIME", "XML", "PROFILE")

			if !p.accept(",") {
				break
			}
		}

		p.onOff()

		return &SetOptStmt{Names: []string{"STATISTICS"}}
	}

	s := &SetOptStmt{}
	for {
		t := p.peek()
		if t.kind != tokIdent {
			p.failHere()
		}

		p.i++
		switch t.kw {
		case "NOCOUNT", "XACT_ABORT", "ANSI_NULLS", "ANSI_WARNINGS", "ANSI_PADDING", "ANSI_NULL_DFLT_ON",
			"ANSI_NULL_DFLT_OFF",
			"QUOTED_IDENTIFIER", "ARITHABORT", "ARITHIGNORE", "CONCAT_NULL_YIELDS_NULL", "NUMERIC_ROUNDABORT",
			"IMPLICIT_TRANSACTIONS", "CURSOR_CLOSE_ON_COMMIT", "ANSI_DEFAULTS", "NOEXEC", "FMTONLY", "PARSEONLY",
			"SHOWPLAN_ALL", "SHOWPLAN_TEXT", "SHOWPLAN_XML", "REMOTE_PROC_TRANSACTIONS", "FORCEPLAN":
			s.Names = append(s.Names, t.kw)

			if p.accept(",") {
				continue
			}

			s.Value = "OFF"
			if p.onOff() {
				s.Value = "ON"
			}

			return s
		case "LOCK_TIMEOUT", "DEADLOCK_PRIORITY", "DATEFORMAT", "LANGUAGE", "ROWCOUNT", "TEXTSIZE", "DATEFIRST",
			"CONTEXT_INFO", "QUERY_GOVERNOR_COST_LIMIT":
			start := p.i
			p.accept("-")

			if v := p.peek(); v.kind == tokEOF || v.kind == tokOp {
				p.failHere()
			}

			p.i++

			return &SetOptStmt{Names: []string{t.kw}, Value: p.source(start)}
		}

		p.failAt(t, 195, 15, 5, "'%s' is not a recognized SET option.", t.val)
	}
}

// assignOp reads = or a compound assignment and gives 0 or the operator.
func (p *parser) assignOp() byte {
	t := p.peek()
	switch t.kw {
	case "=":
		p.i++
		return 0
	case "+=", "-=", "*=", "/=", "%=", "&=", "|=", "^=":
		p.i++
		return t.kw[0]
	}

	p.failHere()

	return 0
}
