package toc

import "testing"

func TestAdd(t *testing.T) {
	t.Parallel()

	got := Add("# Page\n\nText.\n\n## What's `new`, in 2.0?\n\n### Below\n\n## Last\nEnd.\n")
	want := "# Page\n\nText.\n\n**Contents:** [What's `new`, in 2.0?](#whats-new-in-20) ·\n[Last](#last)\n\n" +
		"## What's `new`, in 2.0?\n\n### Below\n\n## Last\nEnd.\n"
	if got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}

	if page := "# No sections\n"; Add(page) != page {
		t.Errorf("got %q", Add(page))
	}
}
