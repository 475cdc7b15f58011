package parse

func (p *parser) alterMasterKey() Stmt {
	s := &MasterKeyStmt{Verb: "REGENERATE"}
	switch {
	case p.is("REGENERATE"), p.isSeq("FORCE", "REGENERATE"):
		p.accept("FORCE")
		p.expect("REGENERATE", "WITH", "ENCRYPTION", "BY", "PASSWORD", "=")
		s.Password = p.str()
	case p.is("ADD", "DROP"):
		s.Verb = p.next().kw + " ENCRYPTION"
		p.expect("ENCRYPTION", "BY")

		if p.acceptSeq("SERVICE", "MASTER", "KEY") {
			return s
		}

		p.expect("PASSWORD", "=")
		s.Password = p.str()
	default:
		p.failHere()
	}

	return s
}

// masterKeyStatement parses OPEN and CLOSE MASTER KEY.
func (p *parser) masterKeyStatement() Stmt {
	s := &MasterKeyStmt{Verb: p.next().kw}
	p.expect("MASTER", "KEY")

	if s.Verb == "OPEN" {
		p.expect("DECRYPTION", "BY", "PASSWORD", "=")
		s.Password = p.str()
	}

	return s
}

// createCertificate parses what follows CREATE CERTIFICATE (FG 2.1).
func (p *parser) createCertificate() Stmt {
	s := &CreateCertStmt{Line: p.peek().line}
	s.Spec.Name = p.name()
	if p.accept("AUTHORIZATION") {
		s.Spec.Authorization = p.name()
	}

	if p.accept("FROM") {
		if p.accept("FILE") {
			p.expect("=")
			s.File = p.str()
		} else {
			p.expect("BINARY", "=")
			s.Spec.DER = p.binary()
		}

		if p.acceptSeq("WITH", "PRIVATE", "KEY") {
			p.expect("(")

			for {
				switch p.expectOneOf("FILE", "BINARY", "DECRYPTION", "ENCRYPTION") {
				case "FILE":
					p.expect("=")
					s.KeyFile = p.str()
				case "BINARY":
					p.expect("=")
					s.Spec.PrivateKey = p.binary()
				case "DECRYPTION":
					p.expect("BY", "PASSWORD", "=")
					s.Spec.Password = p.str()
				default:
					p.expect("BY", "PASSWORD", "=")
					s.Spec.EncryptBy = p.str()
				}

				if !p.accept(",") {
					break
				}
			}

			p.expect(")")
		}
	} else {
		if p.acceptSeq("ENCRYPTION", "BY", "PASSWORD") {
			p.expect("=")
			s.Spec.EncryptBy = p.str()
		}

		p.expect("WITH", "SUBJECT", "=")

		s.Spec.Subject = p.str()
		for p.accept(",") {
			switch p.expectOneOf("START_DATE", "EXPIRY_DATE") {
			case "START_DATE":
				p.expect("=")
				s.Start = p.str()
			default:
				p.expect("=")
				s.Expiry = p.str()
			}
		}
	}

	if p.acceptSeq("ACTIVE", "FOR", "BEGIN_DIALOG") {
		p.expect("=")
		p.onOff()
	}

	return s
}

func (p *parser) backupCertificate() Stmt {
	s := &BackupCertStmt{Name: p.name()}
	p.expect("TO", "FILE", "=")

	s.File = p.str()
	if p.acceptSeq("WITH", "PRIVATE", "KEY") {
		p.expect("(")

		for {
			switch p.expectOneOf("FILE", "ENCRYPTION", "DECRYPTION") {
			case "FILE":
				p.expect("=")
				s.KeyFile = p.str()
			case "ENCRYPTION":
				p.expect("BY", "PASSWORD", "=")
				s.Password = p.str()
			default:
				p.expect("BY", "PASSWORD", "=")
				s.Decryption = p.str()
			}

			if !p.accept(",") {
				break
			}
		}

		p.expect(")")

		if s.KeyFile == "" || s.Password == "" {
			p.failNear(p.toks[p.i-1])
		}
	}

	return s
}
