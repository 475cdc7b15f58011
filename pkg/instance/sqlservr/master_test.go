//go:build linux

package sqlservr

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
)

func TestKeepMaster_StaysWhereItLies(t *testing.T) {
	t.Parallel()

	const data, log = "filelocation.masterdatafile", "filelocation.masterlogfile"
	tests := []struct {
		name    string
		there   []string // files below the data directory
		inForce string   // mssql.conf of the last start
		wanted  string   // below the data directory; empty is the default
		want    string
		ignored int
	}{
		{
			name:    "a new volume takes the path of the spec",
			there:   nil,
			inForce: "",
			wanted:  "here/m.mdf",
			want:    "here/m.mdf",
			ignored: 0,
		},
		{
			name:    "a living server keeps the usual path",
			there:   []string{"data/master.mdf"},
			inForce: "",
			wanted:  "here/m.mdf",
			want:    "data/master.mdf",
			ignored: 1,
		},
		{
			name:    "a living server keeps the path of its first start",
			there:   []string{"here/m.mdf"},
			inForce: "here/m.mdf",
			wanted:  "",
			want:    "here/m.mdf",
			ignored: 1,
		},
		{
			name:    "the path has not changed",
			there:   []string{"here/m.mdf"},
			inForce: "here/m.mdf",
			wanted:  "here/m.mdf",
			want:    "here/m.mdf",
			ignored: 0,
		},
		{
			name:    "somebody has moved the file",
			there:   []string{"there/m.mdf"},
			inForce: "here/m.mdf",
			wanted:  "there/m.mdf",
			want:    "there/m.mdf",
			ignored: 0,
		},
		{
			name:    "both are there: the one in use stays",
			there:   []string{"here/m.mdf", "there/m.mdf"},
			inForce: "here/m.mdf",
			wanted:  "there/m.mdf",
			want:    "here/m.mdf",
			ignored: 1,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()

			o := config.Options{DataDir: t.TempDir()}
			for _, f := range tt.there {
				if err := os.MkdirAll(filepath.Dir(filepath.Join(o.DataDir, f)), 0o770); err != nil {
					t.Fatal(err)
				}

				write(t, filepath.Join(o.DataDir, f), "")
			}

			if tt.inForce != "" {
				write(t, filepath.Join(o.DataDir, confName),
					"# comment\n[filelocation]\nmasterdatafile = "+filepath.Join(o.DataDir, tt.inForce)+"\n")
			}

			c := config.Config{MSSQLConf: map[string]string{"sqlagent.enabled": "true"}}
			if tt.wanted != "" {
				c.MSSQLConf[data] = filepath.Join(o.DataDir, tt.wanted)
			}

			inForce, err := readConf(filepath.Join(o.DataDir, confName))
			if err != nil {
				t.Fatal(err)
			}

			got, ignored, err := keepMasterLocation(o, c, inForce)
			if err != nil {
				t.Fatal(err)
			}

			if p := masterPath(o, got); p != filepath.Join(o.DataDir, tt.want) || len(ignored) != tt.ignored {
				t.Errorf("master at %s, ignored %q", p, ignored)
			}

			if got.MSSQLConf[log] != "" || got.MSSQLConf["sqlagent.enabled"] != "true" {
				t.Errorf("settings %v", got.MSSQLConf)
			}
		})
	}
}
