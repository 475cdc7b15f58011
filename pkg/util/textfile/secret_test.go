package textfile_test

import (
	"errors"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/textfile"
)

func TestSecretLine_IsTheSamePasswordOrNamesTheCause(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		content, want string
		err           error
	}{
		"clean":                 {content: "pä1", want: "pä1"},
		"by echo":               {content: "pä1\n", want: "pä1"},
		"by Notepad":            {content: "\xef\xbb\xbfpä1\r\n", want: "pä1"},
		"by Windows PowerShell": {content: "\xff\xfep\x00\xe4\x001\x00\r\x00\n\x00", want: "pä1"},
		"UTF-16, big endian":    {content: "\xfe\xff\x00p\x00\xe4\x001", want: "pä1"},
		"blanks and quotes":     {content: ` "pä1" `, want: ` "pä1" `},
		"UTF-16 without a mark": {content: "p\x00a\x001\x00", err: textfile.ErrSecretUnmarked},
		"Windows-1252":          {content: "p\xe41", err: textfile.ErrSecretEncoding},
		"only a mark":           {content: "\xef\xbb\xbf\r\n", err: textfile.ErrSecretEmpty},
		"with a comment":        {content: "# sa\npä1\n", err: textfile.ErrSecretLines},
		"with a tab":            {content: "pä1\t\n", err: textfile.ErrSecretControlCodes},
	} {
		got, err := textfile.SecretLine([]byte(c.content))
		if got != c.want || !errors.Is(err, c.err) {
			t.Errorf("%s: got %q and %v, want %q and %v", name, got, err, c.want, c.err)
		}
	}
}
