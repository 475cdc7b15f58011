package parse

// tableDefinition is the parenthesised list of columns and constraints.
func (p *parser) tableDefinition() TableDef {
	p.expect("(")

	var d TableDef
	for {
		if p.is("CONSTRAINT", "PRIMARY", "UNIQUE", "CHECK", "FOREIGN", "INDEX") {
			d.Constraints = append(d.Constraints, p.tableConstraint())
		} else {
			d.Cols = append(d.Cols, p.columnDefinition(&d.Constraints))
		}

		if !p.accept(",") {
			break
		}

		if p.is(")") {
			break
		}
	}

	p.expect(")")

	return d
}

func (p *parser) columnDefinition(cons *[]ConstraintDef) ColumnDef {
	c := ColumnDef{Line: p.peek().line}
	c.Name = p.name()
	if p.accept("AS") {
		p.failAt(p.toks[p.i-1], 156, 15, 1, "Incorrect syntax near the keyword '%s'.", "AS")
	}

	c.Typ = p.typeName(1)
	name := ""
	for {
		switch {
		case p.accept("NULL"):
			c.Nullable = true
		case p.acceptSeq("NOT", "NULL"):
			c.NotNull = true
		case p.accept("IDENTITY"):
			c.Identity = true

			c.Seed = 1
			c.Step = 1
			if p.accept("(") {
				c.Seed = p.signedInteger()
				p.expect(",")
				c.Step = p.signedInteger()
				p.expect(")")
			}
		case p.accept("CONSTRAINT"):
			name = p.name()
			continue
		case p.accept("DEFAULT"):
			c.DfltName = name
			start := p.i
			c.Deflt = p.value()
			c.DfltText = p.source(start)
		case p.accept("COLLATE"):
			p.name()
		case p.is("PRIMARY", "UNIQUE"):
			k := ConstraintDef{Name: name, Kind: "UNIQUE", Cols: []string{c.Name}}
			if p.accept("PRIMARY") {
				p.expect("KEY")
				k.Kind = "PRIMARY KEY"
				k.Clustered = true
				c.NotNull = true
			} else {
				p.i++
			}

			p.clustering(&k)
			p.indexOptions()
			*cons = append(*cons, k)
		case p.accept("CHECK"):
			*cons = append(*cons, ConstraintDef{Name: name, Kind: "CHECK", Text: p.checkText(), Cols: []string{c.Name}})
		case p.is("REFERENCES"), p.isSeq("FOREIGN", "KEY"):
			p.acceptSeq("FOREIGN", "KEY")
			k := ConstraintDef{Name: name, Kind: "FOREIGN KEY", Cols: []string{c.Name}}
			p.references(&k)
			*cons = append(*cons, k)
		case p.accept("ROWGUIDCOL"), p.accept("SPARSE"):
		default:
			return c
		}

		name = ""
	}
}

func (p *parser) signedInteger() int64 {
	neg := p.accept("-")
	n := p.integer()
	if neg {
		return -n
	}

	return n
}

func (p *parser) clustering(k *ConstraintDef) {
	if p.accept("CLUSTERED") {
		k.Clustered = true
	} else if p.accept("NONCLUSTERED") {
		k.Clustered = false
	}
}

// indexOptions passes WITH (…) and ON filegroup of an index.
func (p *parser) indexOptions() {
	if p.is("WITH") && p.peekAt(1).kw == "(" {
		p.i++
		p.skipParens()
	}

	if p.is("ON") && (p.peekAt(1).kw == "PRIMARY" || p.peekAt(1).kind == tokQuoted) {
		p.i += 2
	}
}

func (p *parser) tableOptions() {
	for p.is("TEXTIMAGE_ON") {
		p.i++
		p.name()
	}

	if p.is("WITH") && p.peekAt(1).kw == "(" {
		p.i++
		p.skipParens()
	}
}

// checkText passes ( condition ) and gives its text.
func (p *parser) checkText() string {
	start := p.i
	p.expect("(")
	p.condition()
	p.expect(")")

	return p.source(start)
}

// references parses REFERENCES t (columns); the actions CASCADE and SET are outside of the subset.
func (p *parser) references(k *ConstraintDef) {
	p.expect("REFERENCES")

	k.Ref = p.object()
	if p.accept("(") {
		k.RefCols = p.nameList()
	}

	for p.accept("ON") {
		p.expectOneOf("DELETE", "UPDATE")
		p.expect("NO", "ACTION")
	}
}

func (p *parser) tableConstraint() ConstraintDef {
	var k ConstraintDef
	if p.accept("CONSTRAINT") {
		k.Name = p.name()
	}

	switch {
	case p.acceptSeq("PRIMARY", "KEY"):
		k.Kind = "PRIMARY KEY"
		k.Clustered = true
		p.clustering(&k)
		k.Cols = p.indexColumns()
		p.indexOptions()
	case p.accept("UNIQUE"):
		k.Kind = "UNIQUE"
		p.clustering(&k)
		k.Cols = p.indexColumns()
		p.indexOptions()
	case p.accept("INDEX"):
		k.Kind = "INDEX"
		k.Name = p.name()
		if p.accept("UNIQUE") {
			k.Kind = "UNIQUE"
		}

		p.clustering(&k)
		k.Cols = p.indexColumns()
		p.indexOptions()
	case p.accept("CHECK"):
		k.Kind = "CHECK"
		k.Text = p.checkText()
	case p.acceptSeq("FOREIGN", "KEY"):
		k.Kind = "FOREIGN KEY"
		k.Cols = p.indexColumns()
		p.references(&k)
	default:
		p.failHere()
	}

	return k
}

func (p *parser) indexColumns() []string {
	p.expect("(")

	var l []string
	for {
		l = append(l, p.name())
		if !p.accept("ASC") {
			p.accept("DESC")
		}

		if !p.accept(",") {
			break
		}
	}

	p.expect(")")

	return l
}

func (p *parser) createIndex() Stmt {
	s := &CreateIndexStmt{Unique: p.accept("UNIQUE")}
	s.Clustered = p.accept("CLUSTERED")
	if !s.Clustered {
		p.accept("NONCLUSTERED")
	}

	p.expect("INDEX")
	s.Name = p.name()
	p.expect("ON")

	s.Table = p.object()
	s.Cols = p.indexColumns()
	if p.accept("INCLUDE") {
		p.skipParens()
	}

	if p.accept("WHERE") {
		p.failNear(p.toks[p.i-1])
	}

	p.indexOptions()

	return s
}

func (p *parser) alterTable() Stmt {
	s := &AlterTableStmt{Obj: p.object()}
	if p.acceptSeq("WITH", "CHECK") || p.acceptSeq("WITH", "NOCHECK") {
		if !p.is("ADD") {
			p.failHere()
		}
	}

	switch {
	case p.accept("ADD"):
		s.Verb = "ADD"
		for {
			if p.is("CONSTRAINT", "PRIMARY", "UNIQUE", "CHECK", "FOREIGN") &&
				!(p.is("CONSTRAINT") && p.peekAt(2).kw == "DEFAULT") {
				s.Constraints = append(s.Constraints, p.tableConstraint())
			} else if p.is("CONSTRAINT", "DEFAULT") {
				c := ColumnDef{Line: p.peek().line}
				if p.accept("CONSTRAINT") {
					c.DfltName = p.name()
				}

				p.expect("DEFAULT")
				start := p.i
				c.Deflt = p.value()
				c.DfltText = p.source(start)
				p.expect("FOR")
				c.Name = p.name()
				s.Verb = "ADD DEFAULT"
				s.Cols = append(s.Cols, c)
			} else {
				s.Cols = append(s.Cols, p.columnDefinition(&s.Constraints))
			}

			if !p.accept(",") {
				return s
			}
		}
	case p.accept("DROP"):
		s.Verb = "DROP CONSTRAINT"
		if p.accept("COLUMN") {
			s.Verb = "DROP COLUMN"
		} else {
			p.accept("CONSTRAINT")
		}

		s.IfExists = p.acceptSeq("IF", "EXISTS")
		for {
			s.Names = append(s.Names, p.name())
			if !p.accept(",") {
				return s
			}
		}
	case p.acceptSeq("ALTER", "COLUMN"):
		s.Verb = "ALTER COLUMN"
		s.Cols = append(s.Cols, p.columnDefinition(&s.Constraints))

		return s
	}

	p.failHere()

	return nil
}
