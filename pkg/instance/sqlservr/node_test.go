//go:build linux

package sqlservr

import (
	"os"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

func TestNoIPv6_IsWhatTheKernelSays(t *testing.T) {
	t.Parallel()

	for err, want := range map[error]bool{unix.EAFNOSUPPORT: true, unix.EMFILE: false, unix.EACCES: false} {
		if got := lacksIPv6(func(int, int, int) (int, error) { return -1, err }); got != want {
			t.Errorf("%v: %t", err, got)
		}
	}
}

func TestWhyNode_NamesWhatEndsTheServer(t *testing.T) {
	t.Parallel()

	const nr, most, cpu, kernel = "/proc/sys/fs/aio-nr", "/proc/sys/fs/aio-max-nr", "/proc/cpuinfo",
		"/proc/sys/kernel/osrelease"
	healthy := map[string]string{
		nr:     "10240\n",
		most:   "65536\n",
		cpu:    "flags\t\t: fpu sse2 avx avx2\n",
		kernel: "5.15.0-100-generic\n",
	}
	for name, c := range map[string]struct {
		code int
		file string
		text string
		want string
	}{
		"nothing is wrong":                     {code: 1, file: nr, text: "10240\n", want: ""},
		"asynchronous I/O is used up":          {code: 1, file: nr, text: "61440\n", want: "fs.aio-max-nr"},
		"no AVX":                               {code: 139, file: cpu, text: "flags\t\t: fpu sse2\n", want: "AVX"},
		"no AVX, and another end":              {code: 1, file: cpu, text: "flags\t\t: fpu sse2\n", want: ""},
		"a new kernel":                         {code: 134, file: kernel, text: "6.8.0-45-generic\n", want: "CU12"},
		"a new kernel, and a clean refusal":    {code: 1, file: kernel, text: "6.8.0-45-generic\n", want: ""},
		"a kernel that is just old enough":     {code: 134, file: kernel, text: "6.6.99\n", want: ""},
		"a kernel whose release has no number": {code: 134, file: kernel, text: "generic\n", want: ""},
	} {
		read := func(file string) ([]byte, error) {
			if file == c.file {
				return []byte(c.text), nil
			}

			if text, ok := healthy[file]; ok {
				return []byte(text), nil
			}

			return nil, os.ErrNotExist
		}
		if got := findNodeProblem(c.code, read); (c.want == "" && got != "") || !strings.Contains(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
