package agops

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestPace_APassBeginsWhenTheWaitEnds(t *testing.T) {
	t.Parallel()

	const took = 300 * time.Millisecond
	for _, c := range []struct {
		name string
		wait *ag.Wait
		want time.Duration
	}{
		{name: "no wait is a short pause", wait: nil, want: roleChangeInterval},
		{name: "a wait without an exact end is a short pause", wait: &ag.Wait{}, want: roleChangeInterval},
		{
			name: "a long wait is looked at briskly",
			wait: &ag.Wait{ExactDelay: 10 * time.Second},
			want: roleChangeInterval,
		},
		{
			name: "one that ends within the next pass is slept through to its end",
			wait: &ag.Wait{ExactDelay: took + 450*time.Millisecond},
			want: 450 * time.Millisecond,
		},
		{
			name: "one that ends within the pause is not overslept",
			wait: &ag.Wait{ExactDelay: took + 50*time.Millisecond},
			want: 50 * time.Millisecond,
		},
		{
			name: "one that has ended in this pass is a short pause",
			wait: &ag.Wait{ExactDelay: took},
			want: roleChangeInterval,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()

			if got := pauseDuringRoleChange(c.wait, took); got != c.want {
				t.Errorf("got %s, want %s", got, c.want)
			}
		})
	}
}
