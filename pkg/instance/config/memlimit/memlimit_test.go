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
		"the pod is of the present spec":      {map[string]string{v2: "4294967296\n"}, 3276, 3276},
		"the pod is older, and has less":      {map[string]string{v2: "2147483648\n"}, 3276, 1638},
		"the pod is older, and has more":      {map[string]string{v2: "8589934592\n"}, 3276, 3276},
		"no limit":                            {map[string]string{v2: "max\n"}, 3276, 3276},
		"a limit that is not of the spec":     {map[string]string{v2: "2147483648\n"}, 0, 1638},
		"no limit at all":                     {map[string]string{v2: "max\n"}, 0, 0},
		"cgroup v1":                           {map[string]string{v1: "2147483648\n"}, 3276, 1638},
		"cgroup v1 without a limit":           {map[string]string{v1: "9223372036854771712\n"}, 3276, 3276},
		"no cgroup":                           {nil, 3276, 3276},
		"what cannot be read is no limit":     {map[string]string{v2: "many\n"}, 3276, 3276},
		"a limit that leaves nothing is none": {map[string]string{v2: "1048576\n"}, 3276, 3276},
	} {
		read := func(name string) ([]byte, error) {
			if text, ok := c.files[name]; ok {
				return []byte(text), nil
			}
			return nil, os.ErrNotExist
		}
		if got := Fit(c.wanted, read); got != c.want {
			t.Errorf("%s: %d, want %d", name, got, c.want)
		}
	}
}

func TestMaxServerMemory_FollowsTheLimitUnlessAPersonHasSetIt(t *testing.T) {
	t.Parallel()
	const none = noMaxMemory
	for name, c := range map[string]struct{ now, ours, limit, want int64 }{
		"a new server":                    {none, 0, 3276, 2948},
		"nothing has changed":             {2948, 2948, 3276, 2948},
		"the container has more":          {2948, 2948, 6553, 5897},
		"the container has no limit more": {2948, 2948, 0, none},
		"no limit at all":                 {none, 0, 0, none},
		"a person has set it":             {2000, 0, 3276, 2000},
		"a person has set it since":       {2000, 2948, 6553, 2000},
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
		"less than the container has":          {read, "7500", 7500, false},
		"all that it has":                      {read, "8192", 8192, false},
		"more than it has":                     {read, "16384", 6553, true},
		"a container without a limit":          {none, "16384", 16384, false},
		"a value that SQL Server has to judge": {read, "16g", 0, false},
	} {
		c := config.Config{MSSQLConf: map[string]string{limitSetting: tt.value, "sqlagent.enabled": "true"}}
		kept, problems := DropExcessive(c, tt.read)
		if told := len(problems) > 0; told != tt.told {
			t.Errorf("%s: problems %q", name, problems)
		}
		if _, set := kept.MSSQLConf[limitSetting]; set == tt.told || kept.MSSQLConf["sqlagent.enabled"] != "true" || c.MSSQLConf[limitSetting] != tt.value {
			t.Errorf("%s: settings %v of %v", name, kept.MSSQLConf, c.MSSQLConf)
		}
		if got := OfProcess(c, tt.read); got != tt.limit {
			t.Errorf("%s: limit %d, want %d", name, got, tt.limit)
		}
	}
}
