//go:build linux

package instance

import (
	"errors"
	"io/fs"
	"os"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/sqlservr"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// checkVersion refuses to start an older major version than has opened the volume. It asks only a changed
// program for its version.
func (m *manager) checkVersion() error {
	p := volume.Program{Fingerprint: sqlservr.Fingerprint(m.Options.Program)}
	if last := m.stateFile.Get().Server; p.Fingerprint == last.Fingerprint {
		return nil
	}

	var err error
	if p.Version, err = m.reaper.Version(m.Options.Program, m.environ); err != nil {
		m.Log.Warn("Version of SQL Server is not checked", "err", err.Error())
		return nil
	}

	return m.admitProgram(p)
}

// admitProgram records the program once its server responds. One that exits before, for example on a processor that it does
// not support, has upgraded nothing, and the old image must still start.
func (m *manager) admitProgram(p volume.Program) error {
	remedy := ""
	if m.Config.Group != "" {
		group := m.Identity.Pod[:max(0, strings.LastIndex(m.Identity.Pod, "-"))]
		remedy = ", or rebuild a secondary: " + advice.For(m.Identity.Namespace, group).Reinit(m.Identity.Pod)
	}

	if err := m.stateFile.Get().Server.Admits(p, remedy); err != nil {
		return err
	}

	responded := func() {
		if m.stateFile.Get().Server != p {
			_, err := m.stateFile.Update(func(s *volume.State) { s.Server = p })
			m.LogOnce("version of SQL Server", err)
		}
	}
	m.Responded.Store(&responded)

	return nil
}

// Admit is the check before each start of a server with this version.
func (l *Loops) Admit(version string) error {
	return l.m.admitProgram(volume.Program{Version: version})
}

// Probe writes the version of SQL Server, or config.NoServer, to the file.
func Probe(program, file string) error {
	version, err := sqlservr.NewReaper().Version(program, os.Environ())
	if _, absent := os.Stat(program); errors.Is(absent, fs.ErrNotExist) {
		version = config.NoServer
		err = nil
	}

	if err != nil {
		return err
	}

	return os.WriteFile(file, []byte(version), 0o600)
}
