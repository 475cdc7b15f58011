package controller

import "testing"

func TestLimitMemory_FollowsTheContainerUnlessAPersonHasSetALimit(t *testing.T) {
	t.Parallel()

	for _, c := range []struct {
		env, file string
		want      int64
	}{
		{env: "", file: "805306368\n", want: 512 << 20},
		{env: "", file: "max\n", want: 0},
		{env: "1GiB", file: "536870912\n", want: 0},
	} {
		var got int64
		limitMemory(
			func(string) string { return c.env },
			func(string) ([]byte, error) { return []byte(c.file), nil },
			func(n int64) int64 { got = n; return 0 },
		)

		if got != c.want {
			t.Errorf("GOMEMLIMIT %q, memory.max %q: limit %d, want %d", c.env, c.file, got, c.want)
		}
	}
}
