package parse

func (p *parser) insertStatement(with []CTE) Stmt {
	p.expect("INSERT")

	s := &InsertStmt{}
	if p.accept("TOP") {
		s.Top, _, _ = p.topClause()
	}

	p.accept("INTO")
	s.Target = p.target()
	p.hints()

	s.ColLine = p.peek().line
	if p.is("(") && !p.startsQuery() {
		p.i++
		for {
			// a column may be qualified by its table
			o := p.object()
			s.Cols = append(s.Cols, o.Name)

			if !p.accept(",") {
				break
			}
		}

		p.expect(")")
	}

	s.Output = p.outputClause()
	switch {
	case p.acceptSeq("DEFAULT", "VALUES"):
		s.Deflt = true
	case p.is("VALUES"):
		s.Q = &Query{Body: p.valuesBody(), Line: s.ColLine}
	case p.is("EXEC", "EXECUTE"):
		t := p.next()
		s.Exec = p.execStatement(t).(*ExecStmt)
	default:
		s.Q = p.queryAfterWith(with)
	}

	return s
}

func (p *parser) target() TableRef {
	if t := p.peek(); t.kind == tokVar {
		p.i++
		return &TableVar{Name: p.use(t, true), Line: t.line}
	}

	return &TableName{Obj: p.object()}
}

func (p *parser) outputClause() *OutputClause {
	if !p.accept("OUTPUT") {
		return nil
	}

	o := &OutputClause{}
	for {
		o.Items = append(o.Items, p.selectItem())
		if !p.accept(",") {
			break
		}
	}

	if p.accept("INTO") {
		o.Into = p.target()
		if p.is("(") && !p.startsQuery() {
			p.i++
			o.IntoCols = p.nameList()
		}
	}

	return o
}

func (p *parser) updateStatement(with []CTE) Stmt {
	p.expect("UPDATE")

	s := &UpdateStmt{With: with, Line: p.peek().line}
	if p.accept("STATISTICS") {
		p.object()
		return &EmptyStmt{}
	}

	if p.accept("TOP") {
		s.Top, _, _ = p.topClause()
	}

	s.Target = p.target()
	p.hints()
	p.expect("SET")

	for {
		c := SetClause{Line: p.peek().line}
		if t := p.peek(); t.kind == tokVar {
			p.i++

			c.Vari = p.use(t, false)
			c.Op = p.assignOp()
			if c.Op == 0 && p.isName() && p.peekAt(1).kw == "=" {
				c.Col = p.name()
				p.i++
			}
		} else {
			c.Col = p.object().Name
			c.Op = p.assignOp()
		}

		if p.accept("DEFAULT") {
			c.X = &DefaultExpr{}
		} else {
			c.X = p.value()
		}

		s.Sets = append(s.Sets, c)

		if !p.accept(",") {
			break
		}
	}

	s.Output = p.outputClause()
	if p.accept("FROM") {
		s.From = p.fromList()
	}

	if p.accept("WHERE") {
		s.Where = p.condition()
	}

	if p.is("OPTION") {
		p.i++
		p.skipParens()
	}

	return s
}

func (p *parser) deleteStatement(with []CTE) Stmt {
	p.expect("DELETE")

	s := &DeleteStmt{With: with, Line: p.peek().line}
	if p.accept("TOP") {
		s.Top, _, _ = p.topClause()
	}

	p.accept("FROM")
	s.Target = p.target()
	p.hints()

	s.Output = p.outputClause()
	if p.accept("FROM") {
		s.From = p.fromList()
	}

	if p.accept("WHERE") {
		s.Where = p.condition()
	}

	if p.is("OPTION") {
		p.i++
		p.skipParens()
	}

	return s
}
