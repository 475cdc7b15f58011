//go:build linux

package sqlservr

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/directory"
)

func TestInstallConf_NamesOnlyAKeytabThatThePodMounts(t *testing.T) {
	t.Parallel()

	o := config.Options{DataDir: t.TempDir(), DirectoryDir: t.TempDir()}
	c := config.Config{MSSQLConf: map[string]string{"network.forcesecureldap": "true"}}
	for _, d := range []*directory.Domain{
		nil,
		{Account: "sqluser"},
		{Account: "sqluser", Controllers: []string{"dc"}},
	} {
		want := map[string]string{
			"forcesecureldap":       "true",
			"kerberoskeytabfile":    "",
			"privilegedadaccount":   "",
			"disablesssd":           "",
			"enablekdcfromkrb5conf": "",
		}
		if d != nil {
			if err := os.WriteFile(
				filepath.Join(o.DirectoryDir, directory.FileDomain), d.Files(nil)[directory.FileDomain], 0o600,
			); err != nil {
				t.Fatal(err)
			}

			want["kerberoskeytabfile"], want["privilegedadaccount"], want["disablesssd"] = o.DirectoryDir+
				"/mssql.keytab", "sqluser", "true"
			if len(d.Controllers) > 0 {
				want["enablekdcfromkrb5conf"] = "true"
			}
		}

		if err := InstallConf(o, c, config.TLSPaths{}); err != nil {
			t.Fatal(err)
		}

		got, err := readConf(filepath.Join(o.DataDir, confName))
		for key, value := range want {
			if got["network."+key] != value {
				t.Errorf("%+v: %s is %q, %v", d, key, got["network."+key], err)
			}
		}
	}
}
