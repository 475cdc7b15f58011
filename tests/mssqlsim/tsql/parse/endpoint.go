package parse

import (
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
)

func (p *parser) endpointState() *engine.EndpointState {
	switch p.expectOneOf("STARTED", "STOPPED", "DISABLED") {
	case "STARTED":
		return ptr(engine.EndpointStarted)
	case "STOPPED":
		return ptr(engine.EndpointStopped)
	}

	return ptr(engine.EndpointDisabled)
}

// createEndpoint parses what follows CREATE ENDPOINT (FG 2.1).
func (p *parser) createEndpoint() Stmt {
	s := &CreateEndpointStmt{}

	s.Spec.Name = p.name()
	if p.accept("AUTHORIZATION") {
		p.name()
	}

	if p.acceptSeq("STATE", "=") {
		s.Spec.State = p.endpointState()
	}

	p.endpointTCP(&s.Spec)
	p.endpointMirroring(&s.Spec)

	return s
}

func (p *parser) alterEndpoint() Stmt {
	s := &AlterEndpointStmt{}

	s.Spec.Name = p.name()
	done := false
	if p.acceptSeq("STATE", "=") {
		s.Spec.State = p.endpointState()
		done = true
	}

	if p.is("AS") {
		p.endpointTCP(&s.Spec)
		done = true
	}

	if p.is("FOR") {
		p.endpointMirroring(&s.Spec)
		done = true
	}

	if !done {
		p.failHere()
	}

	return s
}

func (p *parser) endpointTCP(e *engine.EndpointSpec) {
	p.expect("AS", "TCP", "(")

	for {
		switch p.expectOneOf("LISTENER_PORT", "LISTENER_IP") {
		case "LISTENER_PORT":
			p.expect("=")
			e.Port = ptr(int(min(p.integer(), 1<<20)))
		default:
			p.expect("=")

			if p.accept("ALL") {
				e.IP = ptr("")
				break
			}

			p.expect("(")

			if t := p.peek(); t.kind == tokString {
				p.i++
				e.IP = ptr(t.val)
			} else {
				start := p.i
				for p.peek().kind == tokNumber {
					p.i++
				}

				e.IP = ptr(strings.TrimSpace(p.source(start)))
			}

			p.expect(")")
		}

		if !p.accept(",") {
			break
		}
	}

	p.expect(")")
}

func (p *parser) endpointMirroring(e *engine.EndpointSpec) {
	p.expect("FOR")
	p.expectOneOf("DATABASE_MIRRORING", "DATA_MIRRORING")
	p.expect("(")

	for {
		switch p.expectOneOf("AUTHENTICATION", "ENCRYPTION", "ROLE") {
		case "AUTHENTICATION":
			p.expect("=")

			if p.accept("WINDOWS") {
				if p.is("NEGOTIATE", "NTLM", "KERBEROS") {
					p.i++
				}

				if p.accept("CERTIFICATE") {
					e.Certificate = ptr(p.name())
				} else {
					e.Certificate = ptr("")
				}

				break
			}

			p.expect("CERTIFICATE")

			e.Certificate = ptr(p.name())
			if p.accept("WINDOWS") && p.is("NEGOTIATE", "NTLM", "KERBEROS") {
				p.i++
			}
		case "ENCRYPTION":
			p.expect("=")

			e.Encryption = ptr(p.expectOneOf("DISABLED", "SUPPORTED", "REQUIRED") != "DISABLED")
			if p.accept("ALGORITHM") {
				p.expectOneOf("AES", "RC4")

				if p.is("AES", "RC4") {
					p.i++
				}
			}
		default:
			p.expect("=")

			switch p.expectOneOf("PARTNER", "WITNESS", "ALL") {
			case "PARTNER":
				e.Role = ptr(uint8(1))
			case "WITNESS":
				e.Role = ptr(uint8(2))
			default:
				e.Role = ptr(uint8(3))
			}
		}

		if !p.accept(",") && p.is(")") {
			break
		}
	}

	p.expect(")")
}
