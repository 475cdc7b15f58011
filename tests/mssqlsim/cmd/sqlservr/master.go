package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
	simserver "github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/server"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tsql"
)

// master is the content of master.mdf. Where the file is not found, the server makes a fresh
// one and knows no database, login or certificate, whatever else lies on the volume.
type master struct {
	// Store is where the instance keeps its state, below the volume.
	Store string `json:"store"`
	// Version whose upgrade scripts have run to their end.
	Version string `json:"version"`
	// Opened is the build that has opened it last.
	Opened string `json:"opened,omitempty"`

	path string
}

// openMaster finds the instance of the volume; first tells that there is none yet.
func openMaster(s *settings) (m *master, first bool, err error) {
	m = &master{path: s.masterFile}
	b, err := os.ReadFile(s.masterFile)
	switch {
	case err == nil:
		if err := json.Unmarshal(b, m); err != nil {
			return nil, false, fmt.Errorf("the file %s is damaged: %w", s.masterFile, err)
		}

		return m, false, nil
	case !errors.Is(err, fs.ErrNotExist):
		return nil, false, fmt.Errorf("the file %s cannot be opened: %w", s.masterFile, err)
	}

	m.Version = productVersion(s)
	for n := 1; ; n++ {
		m.Store = simserver.StoreDir
		if n > 1 {
			m.Store += "-" + strconv.Itoa(n)
		}

		claimed := filepath.Join(s.root, m.Store+".claimed")

		f, err := os.OpenFile(claimed, os.O_CREATE|os.O_EXCL, 0o600)
		if errors.Is(err, fs.ErrExist) {
			continue
		}

		if err != nil {
			return nil, false, fmt.Errorf("make a master: %w", err)
		}

		_ = f.Close()

		if !isNew(filepath.Join(s.root, m.Store)) { // a volume from before there was this file
			return m, false, m.write()
		}

		return m, true, nil
	}
}

// write replaces the file whole.
func (m *master) write() error {
	b, err := json.Marshal(m)
	if err == nil {
		err = os.MkdirAll(filepath.Dir(m.path), 0o770)
	}

	if err == nil {
		err = os.WriteFile(m.path+".new", b, 0o660)
	}

	if err == nil {
		err = os.Rename(m.path+".new", m.path)
	}

	if err != nil {
		return fmt.Errorf("write %s: %w", m.path, err)
	}

	return nil
}

// isNew tells whether a store holds nothing.
func isNew(dir string) bool {
	names, err := os.ReadDir(dir)
	if err != nil {
		return true
	}

	for _, n := range names {
		if info, err := n.Info(); err == nil && info.Size() > 0 {
			return false
		}
	}

	return true
}

func productVersion(s *settings) string { return strconv.Itoa(s.major) + " " + s.version }

// scripts are the upgrade scripts of a start with another version: until they are through,
// nobody can log in.
type scripts struct{ running atomic.Bool }

// runScripts starts them when the version has changed. A start that is interrupted runs them again.
func (m *master) runScripts(s *settings, log io.Writer) *scripts {
	x := &scripts{}
	if m.Version == productVersion(s) {
		return x
	}

	x.running.Store(true)
	line(log, "Server", "Database 'master' is upgrading script 'msdb110_upgrade.sql'.")

	if s.scriptFails {
		return x
	}

	time.AfterFunc(s.scriptTime, func() {
		m.Version = productVersion(s)
		if err := m.write(); err != nil {
			line(log, "Server", err.Error())
			return
		}

		x.running.Store(false)
		line(log, "Server", "Recovery is complete. This is an informational message only. No user action is required.")
	})

	return x
}

func (x *scripts) refuse(user string) *engine.Error {
	if !x.running.Load() {
		return nil
	}

	return &engine.Error{
		Number: 18401,
		Class:  14,
		State:  1,
		Message: fmt.Sprintf("Login failed for user '%s'. Reason: Server is in script upgrade mode. "+
			"Only administrator can connect at this time.", user),
	}
}

// nobodysPassword is sa's before the configured one is set.
func nobodysPassword() string { return "Aa1!" + rand.Text() }

// setSA ends a first start.
func setSA(ctx context.Context, srv *simserver.Server, before, password string) error {
	session, err := tsql.NewSession(srv.Host(), engine.LoginRequest{User: "sa", Password: before, AppName: "setup"})
	if err != nil {
		return err
	}

	defer session.Close()

	var results tsql.Results
	if err := session.Execute(ctx, "ALTER LOGIN sa WITH PASSWORD = N'"+quoted(password)+"'",
		nil, &results); err != nil {
		return err
	}

	return results.Err()
}
