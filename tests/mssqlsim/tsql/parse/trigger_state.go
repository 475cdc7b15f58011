package parse

// SwitchTriggerStmt is ENABLE or DISABLE TRIGGER … ON DATABASE. An empty name is ALL.
type SwitchTriggerStmt struct {
	Name   string
	Enable bool
}

func (p *parser) switchTrigger(enable bool) Stmt {
	s := &SwitchTriggerStmt{Enable: enable}
	if !p.accept("ALL") {
		s.Name = p.name()
	}

	p.expect("ON", "DATABASE")

	return s
}
