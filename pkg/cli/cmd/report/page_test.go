package report

import "testing"

func TestHTML_FindsEscapedSecretsAndKeepsTheMarkup(t *testing.T) {
	t.Parallel()
	var r Redactor
	r.Learn([]byte("a&b'c+<d>"))

	const style = `<style>a > b { --token: 1px }</style>`
	got := r.RedactHTML(style +
		`<p title="a&amp;b&#39;c&#43;&lt;d&gt;">it is a&amp;b&#39;c&#43;&lt;d&gt;</p><p>password=&#34;x y z&#34;</p><p>--password hunter2</p><p>&lt;img&gt;</p>`)
	if want := style +
		`<p title="[redacted]">it is [redacted]</p><p>password=&#34;[redacted]&#34;</p><p>--password [redacted]</p><p>&lt;img&gt;</p>`; string(got) != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}
