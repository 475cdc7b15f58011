package server

import (
	"context"
	"errors"
	"regexp"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tds"
)

// Domain is Active Directory as a server uses it.
type Domain interface {
	// LookUp returns the SID of an account or group and its letter in sys.server_principals, or no SID.
	// It may block until ctx ends.
	LookUp(ctx context.Context, name string) (sid []byte, kind string)
	// Accept verifies a client's token, and returns the name of its account and the SIDs of that account
	// and its groups.
	Accept(token []byte) (name string, sids [][]byte, err error)
}

type account struct {
	sid  []byte
	kind string
}

// domainNames matches the names that a batch asks the directory for.
var domainNames = regexp.MustCompile(`(?i)CREATE LOGIN \[([^\]]+)\] FROM WINDOWS|SUSER_SID\(N?'((?:[^']|'')+)'`)

// lookUp asks the domain before a batch runs, because the engine must not wait for the network.
func (s *Server) lookUp(ctx context.Context, batch string) {
	if s.config.Domain == nil || !strings.Contains(batch, `\`) {
		return
	}

	for _, m := range domainNames.FindAllStringSubmatch(batch, -1) {
		name := m[1] + strings.ReplaceAll(m[2], "''", "'")
		sid, kind := s.config.Domain.LookUp(ctx, name)
		s.accounts.Store(name, account{sid: sid, kind: kind})
	}
}

// account is engine.Config.Directory.
func (s *Server) account(name string) ([]byte, string) {
	found, _ := s.accounts.Load(name)
	a, _ := found.(account)

	return a.sid, a.kind
}

// authenticate completes a login request from a ticket. Only the error log says why one is refused.
func (s *Server) authenticate(r *engine.LoginRequest, token []byte) error {
	err := errors.New("network.kerberoskeytabfile is not set")
	if s.config.Domain != nil {
		r.User, r.SIDs, err = s.config.Domain.Accept(token)
	}

	if err == nil {
		return nil
	}

	s.log.line("Logon", "SSPI handshake failed: "+err.Error())

	return &tds.LoginError{Messages: []tds.Message{{
		Number: 18452,
		State:  1,
		Class:  14,
		Line:   1,
		Text: "Login failed. The login is from an untrusted domain and cannot be used with Integrated " +
			"authentication.",
	}}}
}
