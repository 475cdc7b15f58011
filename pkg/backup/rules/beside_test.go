package rules

import "testing"

func TestSummarize_ACopyBesideTheGroupDoesNotBoundTheRestorableTime(t *testing.T) {
	t.Parallel()

	d, s := healthy(t)
	d.BesideGroup = true

	if summary := Summarize(s, []*Database{d}); !summary.From.IsZero() || !summary.Until.IsZero() {
		t.Errorf("restorable from %v to %v", summary.From, summary.Until)
	}
}
