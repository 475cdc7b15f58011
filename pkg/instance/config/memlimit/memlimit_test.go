package memlimit

import (
	"os"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
)

func TestMemoryLimit_StaysWithinWhatTheContainerHas(t *testing.T) {
	t.Parallel()

	const v1, v2 = "/sys/fs/cgroup/memory/memory.limit_in_bytes", "/sys/fs/cgroup/memory.max"
	for name, c := range map[string]struct {
		files  map[string]string
		wanted int64
		want   int64
	}{
		"the pod is of the present spec":  {files: map[string]string{v2: "4294967296\n"}, wanted: 3276, want: 3276},
		"the pod is older, and has less":  {files: map[string]string{v2: "2147483648\n"}, wanted: 3276, want: 1638},
		"the pod is older, and has more":  {files: map[string]string{v2: "8589934592\n"}, wanted: 3276, want: 3276},
		"no limit":                        {files: map[string]string{v2: "max\n"}, wanted: 3276, want: 3276},
		"a limit that is not of the spec": {files: map[string]string{v2: "2147483648\n"}, wanted: 0, want: 1638},
		"no limit at all":                 {files: map[string]string{v2: "max\n"}, wanted: 0, want: 0},
		"cgroup v1":                       {files: map[string]string{v1: "2147483648\n"}, wanted: 3276, want: 1638},
		"cgroup v1 without a limit": {
			files:  map[string]string{v1: "9223372036854771712\n"},
			wanted: 3276,
			want:   3276,
		},
		"no cgroup":                           {files: nil, wanted: 3276, want: 3276},
		"what cannot be read is no limit":     {files: map[string]string{v2: "many\n"}, wanted: 3276, want: 3276},
		"a limit that leaves nothing is none": {files: map[string]string{v2: "1048576\n"}, wanted: 3276, want: 3276},
	} {
		read := func(name string) ([]byte, error) {
			if text, ok := c.files[name]; ok {
				return []byte(text), nil
			}

			return nil, os.ErrNotExist
		}
		if got := FitToContainer(c.wanted, read); got != c.want {
			t.Errorf("%s: %d, want %d", name, got, c.want)
		}
	}
}

func TestMaxServerMemory_FollowsTheLimitUnlessAPersonHasSetIt(t *testing.T) {
	t.Parallel()

	const none = noMaxMemory
	for name, c := range map[string]struct{ now, ours, limit, want int64 }{
		"a new server":                    {now: none, ours: 0, limit: 3276, want: 2948},
		"nothing has changed":             {now: 2948, ours: 2948, limit: 3276, want: 2948},
		"the container has more":          {now: 2948, ours: 2948, limit: 6553, want: 5897},
		"the container has no limit more": {now: 2948, ours: 2948, limit: 0, want: none},
		"no limit at all":                 {now: none, ours: 0, limit: 0, want: none},
		"a person has set it":             {now: 2000, ours: 0, limit: 3276, want: 2000},
		"a person has set it since":       {now: 2000, ours: 2948, limit: 6553, want: 2000},
	} {
		if got := MaxServerMemory(c.now, c.ours, c.limit); got != c.want {
			t.Errorf("%s: %d, want %d", name, got, c.want)
		}
	}
}

// A setting from the time when the container had more is more than it has now.
func TestMemoryLimit_APersonsIsWithinTheContainerToo(t *testing.T) {
	t.Parallel()

	read := func(name string) ([]byte, error) {
		if name == "/sys/fs/cgroup/memory.max" {
			return []byte("8589934592\n"), nil
		}

		return nil, os.ErrNotExist
	}
	none := func(string) ([]byte, error) { return nil, os.ErrNotExist }
	for name, tt := range map[string]struct {
		read  func(string) ([]byte, error)
		value string
		limit int64
		told  bool
	}{
		"less than the container has":          {read: read, value: "7500", limit: 7500, told: false},
		"all that it has":                      {read: read, value: "8192", limit: 8192, told: false},
		"more than it has":                     {read: read, value: "16384", limit: 6553, told: true},
		"a container without a limit":          {read: none, value: "16384", limit: 16384, told: false},
		"a value that SQL Server has to judge": {read: read, value: "16g", limit: 0, told: false},
	} {
		c := config.Config{MSSQLConf: map[string]string{limitSetting: tt.value, "sqlagent.enabled": "true"}}
		kept, problems := DropExcessive(c, tt.read)
		if told := len(problems) > 0; told != tt.told {
			t.Errorf("%s: problems %q", name, problems)
		}

		if _, set := kept.MSSQLConf[limitSetting]; set == tt.told ||
			kept.MSSQLConf["sqlagent.enabled"] != "true" ||
			c.MSSQLConf[limitSetting] != tt.value {
			t.Errorf("%s: settings %v of %v", name, kept.MSSQLConf, c.MSSQLConf)
		}

		if got := OfProcess(c, tt.read); got != tt.limit {
			t.Errorf("%s: limit %d, want %d", name, got, tt.limit)
		}
	}
}
