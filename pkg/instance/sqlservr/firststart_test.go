//go:build linux

package sqlservr

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/instancetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
)

func inData(names ...string) []string {
	var out []string
	for _, n := range names {
		out = append(out, filepath.Join("data", n))
	}

	return out
}

func TestBeginAgain_MovesOnlyWhatAnInterruptedFirstStartHasCopied(t *testing.T) {
	t.Parallel()

	half := inData("master.mdf", "mastlog.ldf")
	for name, c := range map[string]struct {
		files  []string
		conf   map[string]string
		change func(config.Options) error
		moves  bool
	}{
		"master alone":                     {files: inData("master.mdf"), moves: true},
		"all but the last one":             {files: inData(firstStartFiles()[:5]...), moves: true},
		"all, but SQL Server was never up": {files: inData(firstStartFiles()...), moves: true},
		"beside what a start leaves": {
			files: append(
				inData("master.mdf"), "log/errorlog", ".system/instance_id", "secrets/machine-key", "mssql.conf",
			),
			moves: true,
		},
		"a setting of another place": {
			files: half,
			conf:  map[string]string{"filelocation.defaultbackupdir": "/b"},
			moves: true,
		},
		"interrupted before": {
			files: append(inData("master.mdf"), interruptedFolderPrefix+"1/master.mdf"),
			moves: true,
		},
		"no master: a first start anyway":    {files: inData("model.mdf")},
		"an empty volume":                    {},
		"SQL Server was up":                  {files: inData("master.mdf", "tempdb.mdf")},
		"a database of a user":               {files: append(inData("orders.mdf"), half...)},
		"a file that only a user can know":   {files: append(inData("orders"), half...)},
		"a folder among the data files":      {files: append(inData("sales/x"), half...)},
		"a database elsewhere on the volume": {files: append([]string{"more/orders.NDF"}, half...)},
		"the manager has logged in before": {
			files: append([]string{".kubectl-mssql/" + volume.LoginFileName}, half...),
		},
		"master lies elsewhere": {
			files: half,
			conf:  map[string]string{"filelocation.masterDataFile": "/m/master.mdf"},
		},
		"databases lie elsewhere": {
			files: half,
			conf:  map[string]string{"filelocation.defaultdatadir": "/d"},
		},
		"sa has logged in": {files: half, change: volume.MarkFirstStartDone},
		"the folder is a link": {
			files: []string{"real/master.mdf"},
			change: func(o config.Options) error {
				return os.Symlink(filepath.Join(o.DataDir, "real"), filepath.Join(o.DataDir, "data"))
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := config.Options{DataDir: t.TempDir()}
			instancetest.InterruptFirstStart(t, o, c.files...)

			if c.change != nil {
				if err := c.change(o); err != nil {
					t.Fatal(err)
				}
			}

			to, err := moveInterruptedFirstStart(o, nil, c.conf)
			if err != nil || (to != "") != c.moves {
				t.Fatalf("moved to %q, %v", to, err)
			}

			for _, f := range c.files { // nothing is ever lost
				path := filepath.Join(o.DataDir, f)
				if c.moves && filepath.Dir(f) == "data" {
					path = filepath.Join(to, filepath.Base(f))
				}

				if text, err := os.ReadFile(path); err != nil || string(text) != f {
					t.Errorf("%s holds %q, %v", path, text, err)
				}
			}
		})
	}
}

func TestBeginAgain_DoesNotFillTheVolume(t *testing.T) {
	t.Parallel()

	o := config.Options{DataDir: t.TempDir()}
	var got []string
	for range maxInterruptedFolders + 2 {
		instancetest.InterruptFirstStart(t, o, inData("master.mdf")...)

		to, err := moveInterruptedFirstStart(o)
		if (to == "") != (err != nil) {
			t.Errorf("moved to %q, %v", to, err)
		}

		got = append(got, filepath.Base(to))
	}

	if want := []string{
		interruptedFolderPrefix + "1",
		interruptedFolderPrefix + "2",
		interruptedFolderPrefix + "3",
		".",
		".",
	}; !slices.Equal(got, want) {
		t.Errorf("moved to %q, want %q", got, want)
	}
}
