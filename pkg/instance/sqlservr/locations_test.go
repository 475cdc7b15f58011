//go:build linux

package sqlservr

import (
	"errors"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
)

func TestPlanStart_LeavesOutPlacesThatAreLostWithThePod(t *testing.T) {
	t.Parallel()
	scratch := t.TempDir()

	o := config.Options{DataDir: t.TempDir(), Ephemeral: []string{scratch}}
	master := filepath.Join(scratch, "master.mdf")
	if err := os.WriteFile(master, nil, 0o600); err != nil {
		t.Fatal(err)
	}

	stay := map[string]string{
		"filelocation.defaultlogdir":  o.DataDir + "/logs",
		"filelocation.defaultdumpdir": scratch,
		"filelocation.masterdatafile": master,
	}
	all := map[string]string{"filelocation.defaultdatadir": scratch, "filelocation.masterlogfile": scratch + "/new.ldf"}
	maps.Copy(all, stay)

	p, err := PlanStart(o, config.Config{MSSQLConf: all}, []string{
		"MSSQL_BACKUP_DIR=" + scratch,
		"TZ=UTC",
	}, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatalf("plan the start: %v", err)
	}

	if !maps.Equal(p.Config.MSSQLConf, stay) {
		t.Fatalf("the settings are %v, want %v", p.Config.MSSQLConf, stay)
	}

	if !slices.Equal(p.Environ, []string{"TZ=UTC"}) {
		t.Fatalf("the environment is %v, want only TZ", p.Environ)
	}

	if len(all) != 5 {
		t.Fatalf("the caller's settings were changed: %v", all)
	}

	for _, name := range []string{"defaultdatadir", "masterlogfile", "MSSQL_BACKUP_DIR"} {
		if !strings.Contains(strings.Join(p.Problems, "\n"), name+" is ignored") {
			t.Errorf("%s is not told: %q", name, p.Problems)
		}
	}
}

// A server that loses its machine key cannot open its service master key, and so neither its endpoint nor
// a database with TDE.
func TestPlanStart_LetsNoMachineKeyBeGeneratedOutsideTheVolumes(t *testing.T) {
	t.Parallel()
	const setting = "filelocation.machinekeyfile"

	scratch := t.TempDir()
	o := config.Options{DataDir: t.TempDir(), Ephemeral: []string{scratch}}
	if err := errors.Join(os.Mkdir(o.StateDir(), 0o700), os.WriteFile(scratch+"/in-use", nil, 0o600)); err != nil {
		t.Fatal(err)
	}

	for path, stays := range map[string]bool{
		scratch + "/new":    false,
		scratch + "/in-use": true,
		o.DataDir + "/key":  true,
	} {
		p, err := PlanStart(o, config.Config{
			MSSQLConf: map[string]string{setting: path},
		}, nil, slog.New(slog.DiscardHandler))
		told := strings.Contains(strings.Join(p.Problems, "\n"), setting+" is ignored")
		if err != nil || (p.Config.MSSQLConf[setting] == path) != stays || told == stays {
			t.Errorf("%s: %v, %v, %q", path, err, p.Config.MSSQLConf, p.Problems)
		}
	}
}
