//go:build linux

package volume

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
)

func TestReadMounts_KnowsWhatIsLostWithThePod(t *testing.T) {
	t.Parallel()
	const info = `1 0 0:50 / / rw - overlay overlay rw
2 1 8:1 /var/lib/kubelet/pods/u/volumes/kubernetes.io~empty-dir/scratch /scratch rw - ext4 /dev/sda1 rw
3 1 0:60 / /memory rw shared:1 - tmpfs tmpfs rw
4 1 0:70 / /my\040share rw - nfs4 filer:/sql rw
5 2 8:32 / /scratch/disk rw - xfs /dev/sdc rw
6 1 0:80 / /var/opt/mssql rw - tmpfs tmpfs rw
7 1 0:90 / /tmp rw - virtiofs none rw
`

	mounts, err := ReadMounts(config.DefaultOptions(), func(string) ([]byte, error) { return []byte(info), nil })
	if err != nil {
		t.Fatal(err)
	}

	for path, lost := range map[string]bool{
		"/var/opt/mssql/data/a.mdf":   false,
		`C:\var\opt\mssql\data\a.mdf`: false,
		"/VAR/opt/mssql/a":            false,
		"/my share/a":                 false,
		"/scratch/disk/a":             false,
		"https://example.com/a.mdf":   false, "": false,
		"/data/a.mdf":                  true,
		"/scratch/a":                   true,
		"/memory/a":                    true,
		"/tmp/a":                       true,
		"/var/opt/mssql/../a":          true,
		"/var/opt/mssql-volumes/log/a": true,
	} {
		if mounts.IsLostWithPod(path) != lost {
			t.Errorf("%s: lost is %t", path, !lost)
		}
	}
}
