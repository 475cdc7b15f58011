//go:build linux

package sqlservr

import (
	"errors"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"golang.org/x/sys/unix"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config/memlimit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/directory"
)

// InstallTLS copies the TDS certificate and key onto the volume with mode 400, and returns their paths. If there is no
// certificate, the paths are empty and sqlservr generates its own.
func InstallTLS(o config.Options) (config.TLSPaths, error) {
	cert, err := os.ReadFile(filepath.Join(o.TLSDir, "tls.crt"))
	if errors.Is(err, fs.ErrNotExist) {
		return config.TLSPaths{}, nil
	}

	if err != nil {
		return config.TLSPaths{}, exit.Errorf(exit.Config, "read the TDS certificate: %w", err)
	}

	key, err := os.ReadFile(filepath.Join(o.TLSDir, "tls.key"))
	if err != nil {
		return config.TLSPaths{}, exit.Errorf(exit.Config, "read the TDS key: %w", err)
	}

	dir := filepath.Join(o.DataDir, "tls")
	if err := os.MkdirAll(dir, 0o770); err != nil {
		return config.TLSPaths{}, exit.Errorf(exit.Volume, "create %s: %w", dir, volume.ExplainAccess(o.DataDir, err))
	}

	paths := config.TLSPaths{Cert: filepath.Join(dir, "tls.crt"), Key: filepath.Join(dir, "tls.key")}
	for path, content := range map[string][]byte{paths.Cert: cert, paths.Key: key} {
		if err := volume.ReplaceFile(path, content, 0o400); err != nil {
			return config.TLSPaths{}, exit.Errorf(exit.Volume, "install the TDS certificate: %w", err)
		}
	}

	return paths, nil
}

const confName = "mssql.conf"

// InstallConf writes mssql.conf, with a memory limit that fits the container, and the settings for a
// keytab that the pod mounts.
func InstallConf(o config.Options, c config.Config, paths config.TLSPaths) error {
	c.MemoryLimitMB = memlimit.Fit(c.MemoryLimitMB, os.ReadFile)
	if d := directory.Mounted(o.DirectoryDir); d != nil {
		settings := d.Settings(o.DirectoryDir)
		maps.Insert(settings, maps.All(c.MSSQLConf)) // admission refuses a clash
		c.MSSQLConf = settings
	}

	path := filepath.Join(o.DataDir, confName)
	if err := volume.ReplaceFile(path, []byte(config.RenderMSSQLConf(c, paths)), 0o640); err != nil {
		return exit.Errorf(exit.Volume, "write %s: %w", path, volume.ExplainAccess(path, err))
	}

	return nil
}

// Plan describes the next start of sqlservr.
type Plan struct {
	// Config is the configuration without the settings that would harm the server. Its edition may be a
	// product key: do not log it.
	Config config.Config
	// Environ is the environment of the container without the variables that a volume replaces.
	Environ []string
	Kind    StartKind
	// Problems name the settings that are ignored, and what is wrong with the node.
	Problems []string
}

// PlanStart inspects the volume before a start. It moves the files of an interrupted first start away, and marks a
// first start as pending. environ is the environment of the container.
func PlanStart(o config.Options, wanted config.Config, environ []string, log *slog.Logger) (Plan, error) {
	conf := filepath.Join(o.DataDir, confName)
	inForce, err := readConf(conf)
	if err != nil {
		return Plan{}, exit.Errorf(exit.Volume, "read %s: %w", conf, volume.ExplainAccess(conf, err))
	}

	var outside []string
	if mounts, err := volume.ReadMounts(o, os.ReadFile); err == nil {
		wanted, environ, outside = dropEphemeralLocations(mounts, wanted, environ)
	} else {
		log.Warn("Cannot check whether the folders of SQL Server are on volumes", "err", err.Error())
	}

	cfg, inForce := convertMasterVariables(environ, wanted, inForce)

	cfg, problems, err := keepMasterLocation(o, cfg, inForce)
	if err != nil {
		return Plan{}, exit.Errorf(exit.Volume, "look for the files of master: %w",
			volume.ExplainAccess(o.DataDir, err))
	}

	cfg, tooMuch := memlimit.DropExcessive(cfg, os.ReadFile)
	problems = slices.Concat(problems, outside, tooMuch)
	cfg, environ, replaced := pointFoldersAtVolumes(o, cfg, environ)
	problems = append(problems, replaced...)
	cfg, noKey := withProductKey(o, cfg)
	problems = append(problems, noKey...)
	recoverInterruptedFirstStart(o, log, inForce, cfg.MSSQLConf)

	kind, err := determineStartKind(o, cfg)
	if err != nil {
		return Plan{}, exit.Errorf(
			exit.Volume, "look for %s: %w", masterPath(o, cfg), volume.ExplainAccess(masterPath(o, cfg), err),
		)
	}

	if cfg.Group != "" && lacksIPv6(unix.Socket) {
		problems = append(problems,
			"the node's kernel has no IPv6 (ipv6.disable=1): SQL Server cannot connect to other replicas there. "+
				"Remove that kernel option. To turn IPv6 off, use net.ipv6.conf.all.disable_ipv6=1 instead")
	}

	return Plan{Config: cfg, Environ: environ, Kind: kind, Problems: problems}, nil
}
