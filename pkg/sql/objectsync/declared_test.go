package objectsync

import "testing"

func TestDeclared_FoundAndDone(t *testing.T) {
	t.Parallel()

	for _, x := range []struct {
		name string
		wish Declaration
		f    Found
		want Step
	}{
		{name: "on no server and never seen", wish: Declaration{}, f: Found{Complete: true}, want: StepCreate},
		{name: "on no server, and the record may lack it", wish: Declaration{}, f: Found{}, want: StepWait},
		{
			name: "the same, and a person asks for it",
			wish: Declaration{RequestedByName: true},
			f:    Found{},
			want: StepCreate,
		},
		{
			name: "on the primary, never in the group",
			wish: Declaration{},
			f:    Found{Exists: true, Complete: true},
			want: StepJoin,
		},
		{name: "the same, and the record may lack it", wish: Declaration{}, f: Found{Exists: true}, want: StepJoin},
		{
			name: "created by the operator, not joined yet",
			wish: Declaration{},
			f:    Found{Exists: true, Known: true, Complete: true},
			want: StepJoin,
		},
		{
			name: "in the group",
			wish: Declaration{},
			f:    Found{Exists: true, Grouped: true, Known: true, Joined: true},
			want: StepNothing,
		},
		{
			name: "taken out of the group",
			wish: Declaration{},
			f:    Found{Exists: true, Known: true, Joined: true, Complete: true},
			want: StepRemoved,
		},
		{
			name: "taken out, and a person asks for it",
			wish: Declaration{RequestedByName: true},
			f:    Found{Exists: true, Known: true, Joined: true, Complete: true},
			want: StepJoin,
		},
		{
			name: "restored just now in the place of another one",
			wish: Declaration{},
			f:    Found{Exists: true, Replaces: true, AgeMinutes: 9, Complete: true},
			want: StepSettle,
		},
		{
			name: "the same, and a person asks for it",
			wish: Declaration{RequestedByName: true},
			f:    Found{Exists: true, Replaces: true},
			want: StepJoin,
		},
		{
			name: "the same, ten minutes later",
			wish: Declaration{},
			f:    Found{Exists: true, Replaces: true, AgeMinutes: 10, Complete: true},
			want: StepJoin,
		},
		{
			name: "seen before, on a new server",
			wish: Declaration{},
			f:    Found{Seen: true, Complete: true},
			want: StepLost,
		},
		{
			name: "the same, and a person asks for it",
			wish: Declaration{RequestedByName: true},
			f:    Found{Seen: true, Complete: true},
			want: StepCreate,
		},
		{
			name: "seen before, and dropped",
			wish: Declaration{},
			f:    Found{Seen: true, Known: true, Complete: true},
			want: StepDropped,
		},
		{name: "dropped", wish: Declaration{}, f: Found{Known: true, Joined: true, Complete: true}, want: StepDropped},
		{
			name: "dropped before it had joined",
			wish: Declaration{},
			f:    Found{Known: true, Complete: true},
			want: StepDropped,
		},
		{
			name: "dropped, and a person asks for it",
			wish: Declaration{RequestedByName: true},
			f:    Found{Known: true, Joined: true, Complete: true},
			want: StepCreate,
		},
		{
			name: "outside, on no server",
			wish: Declaration{StaysOutsideGroup: true},
			f:    Found{Complete: true},
			want: StepCreate,
		},
		{
			name: "outside, where it belongs",
			wish: Declaration{StaysOutsideGroup: true},
			f:    Found{Exists: true, Known: true, Complete: true},
			want: StepNothing,
		},
		{
			name: "outside, on the former primary only",
			wish: Declaration{StaysOutsideGroup: true},
			f:    Found{Known: true, Complete: true},
			want: StepDropped,
		},
		{
			name: "outside, and a person adds it",
			wish: Declaration{StaysOutsideGroup: true, RequestedByName: true},
			f:    Found{Exists: true},
			want: StepJoin,
		},
		{
			name: "outside, but in the group",
			wish: Declaration{StaysOutsideGroup: true},
			f:    Found{Exists: true, Grouped: true},
			want: StepNothing,
		},
	} {
		if got := PlanDeclaredDatabase(x.wish, x.f); got != x.want {
			t.Errorf("%s: %s, want %s", x.name, got, x.want)
		}
	}
}
