package parse

func isCondition(e Expr) bool {
	switch e.(type) {
	case *CmpExpr, *LogicExpr, *NotExpr, *IsNullExpr, *InExpr, *BetweenExpr, *LikeExpr, *ExistsExpr:
		return true
	}

	return false
}

// condition parses a search condition.
func (p *parser) condition() Expr {
	e := p.orExpr()
	if !isCondition(e) {
		t := p.peek()
		if t.kind == tokEOF {
			t = p.toks[max(p.i-1, 0)]
		}

		p.failAt(t, 4145, 15, 1,
			"An expression of non-boolean type specified in a context where a condition is expected, near '%s'.", t.val)
	}

	return e
}

// value parses a scalar expression.
func (p *parser) value() Expr {
	e := p.addExpr()
	if isCondition(e) {
		p.failHere()
	}

	return e
}

func (p *parser) needValue(e Expr) {
	if isCondition(e) {
		p.failHere()
	}
}

func (p *parser) needCondition(e Expr) {
	if !isCondition(e) {
		t := p.peek()
		p.failAt(t, 4145, 15, 1,
			"An expression of non-boolean type specified in a context where a condition is expected, near '%s'.", t.val)
	}
}

func (p *parser) orExpr() Expr {
	p.enter()
	defer p.leave()

	l := p.andExpr()
	for p.is("OR") {
		p.needCondition(l)
		p.i++
		r := p.andExpr()
		p.needCondition(r)
		l = &LogicExpr{L: l, R: r}
	}

	return l
}

func (p *parser) andExpr() Expr {
	l := p.notExpr()
	for p.is("AND") {
		p.needCondition(l)
		p.i++
		r := p.notExpr()
		p.needCondition(r)
		l = &LogicExpr{And: true, L: l, R: r}
	}

	return l
}

func (p *parser) notExpr() Expr {
	if p.accept("NOT") {
		p.enter()
		defer p.leave()
		x := p.notExpr()
		p.needCondition(x)

		return &NotExpr{X: x}
	}

	return p.predicate()
}

func (p *parser) predicate() Expr {
	if p.accept("EXISTS") {
		p.expect("(")
		q := p.query()
		p.expect(")")

		return &ExistsExpr{Q: q}
	}

	l := p.addExpr()
	if isCondition(l) {
		return l
	}

	t := p.peek()
	switch t.kw {
	case "=", "<>", "!=", "<", "<=", ">", ">=", "!<", "!>":
		if t.kind != tokOp {
			return l
		}

		p.i++

		op := t.kw
		switch op {
		case "!=":
			op = "<>"
		case "!<":
			op = ">="
		case "!>":
			op = "<="
		}

		c := &CmpExpr{Op: op, L: l}
		if p.is("ALL", "ANY", "SOME") && p.peekAt(1).kw == "(" {
			c.Quant = p.next().kw
			if c.Quant == "SOME" {
				c.Quant = "ANY"
			}

			p.expect("(")
			c.R = &SubExpr{Q: p.query()}
			p.expect(")")

			return c
		}

		c.R = p.addExpr()
		p.needValue(c.R)

		return c
	case "IS":
		p.i++
		not := p.accept("NOT")
		p.expect("NULL")

		return &IsNullExpr{X: l, Not: not}
	case "NOT", "IN", "BETWEEN", "LIKE":
		not := false
		if t.kw == "NOT" {
			if k := p.peekAt(1).kw; k != "IN" && k != "BETWEEN" && k != "LIKE" {
				return l
			}

			p.i++
			not = true
		}

		switch p.next().kw {
		case "IN":
			p.expect("(")

			if p.startsQuery() {
				q := p.query()
				p.expect(")")

				return &InExpr{X: l, Q: q, Not: not}
			}

			e := &InExpr{X: l, Not: not}
			for {
				e.List = append(e.List, p.value())
				if !p.accept(",") {
					break
				}
			}

			p.expect(")")

			return e
		case "BETWEEN":
			lo := p.value()
			p.expect("AND")

			return &BetweenExpr{X: l, Lo: lo, Hi: p.value(), Not: not}
		default:
			e := &LikeExpr{X: l, Pat: p.value(), Not: not}
			if p.accept("ESCAPE") {
				e.Esc = p.value()
			}

			return e
		}
	}

	return l
}

func (p *parser) startsQuery() bool {
	for n := 0; ; n++ {
		switch p.peekAt(n).kw {
		case "(":
			continue
		case "SELECT":
			return true
		}

		return false
	}
}
