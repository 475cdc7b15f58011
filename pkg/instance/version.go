//go:build linux

package instance

import (
	"errors"
	"io/fs"
	"os"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/sqlservr"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// checkVersion refuses to start an older major version of SQL Server than the one that has opened the volume. It asks
// the program for its version only if the program file has changed.
func (m *manager) checkVersion() error {
	fingerprint := sqlservr.Fingerprint(m.Options.Program)
	if fingerprint == m.stateFile.Get().Server.Fingerprint {
		return nil
	}

	version, err := m.reaper.Version(m.Options.Program, m.environ)
	if err != nil {
		m.Log.Warn("Version of SQL Server is not checked", "err", err.Error())
		return nil
	}

	return m.checkUpgradeAndRecordLater(volume.Program{Version: version, Fingerprint: fingerprint})
}

// checkUpgradeAndRecordLater refuses a SQL Server program of an older major version than the one that has opened the
// volume. An accepted program is recorded only once its server responds. A server that exits before that has upgraded
// nothing, so the old image must still be able to start.
func (m *manager) checkUpgradeAndRecordLater(program volume.Program) error {
	remedy := ""
	if m.Config.Group != "" {
		remedy = ", or rebuild a secondary: " + advice.For(m.Identity.Namespace, m.Config.Name).Reinit(m.Identity.Pod)
	}

	if err := m.stateFile.Get().Server.CheckUpgrade(program, remedy); err != nil {
		return err
	}

	recordProgram := func() {
		if m.stateFile.Get().Server != program {
			_, err := m.stateFile.Update(func(state *volume.State) { state.Server = program })
			m.LogOnce("version of SQL Server", err)
		}
	}
	// The login check calls this function when the server has opened its system databases.
	m.OnSystemDatabasesOpen.Store(&recordProgram)

	return nil
}

// CheckVersion returns an error if a server of this version would downgrade the volume. It gives the simulation the
// check that precedes each real start.
func (l *Loops) CheckVersion(version string) error {
	return l.m.checkUpgradeAndRecordLater(volume.Program{Version: version})
}

// Probe writes the version of the SQL Server program to a file, from which the operator learns what an image contains.
// It writes config.NoServer if the program does not exist.
func Probe(program, file string) error {
	version, err := sqlservr.NewReaper().Version(program, os.Environ())
	if _, statErr := os.Stat(program); errors.Is(statErr, fs.ErrNotExist) {
		version = config.NoServer
		err = nil
	}

	if err != nil {
		return err
	}

	return os.WriteFile(file, []byte(version), 0o600)
}
