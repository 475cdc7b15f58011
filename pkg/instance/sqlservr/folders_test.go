//go:build linux

package sqlservr

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
)

func TestUseVolumes_NamesWhatAVolumeReplaces(t *testing.T) {
	t.Parallel()
	o := config.DefaultOptions()
	o.Volumes = []v1alpha1.VolumeKind{v1alpha1.VolumeLog}
	own := map[string]string{"filelocation.defaultlogdir": "/logs", "filelocation.defaultbackupdir": "/share"}

	c, environ, ignored := pointFoldersAtVolumes(o, config.Config{MSSQLConf: own}, []string{
		"MSSQL_LOG_DIR=/other", "MSSQL_BACKUP_DIR=/share",
	})
	if want := map[string]string{
		"filelocation.defaultlogdir":    "/var/opt/mssql-volumes/log",
		"filelocation.defaultbackupdir": "/share",
	}; !maps.Equal(c.MSSQLConf, want) {
		t.Errorf("settings: %v", c.MSSQLConf)
	}

	if !slices.Equal(environ, []string{"MSSQL_BACKUP_DIR=/share"}) || own["filelocation.defaultlogdir"] != "/logs" {
		t.Errorf("environment %v, the caller's settings %v", environ, own)
	}

	if len(ignored) != 2 ||
		!strings.Contains(ignored[0], "defaultlogdir is ignored") ||
		!strings.Contains(ignored[1], "MSSQL_LOG_DIR is ignored") {
		t.Errorf("ignored: %q", ignored)
	}
}
