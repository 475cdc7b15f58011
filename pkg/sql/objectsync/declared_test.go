package objectsync

import "testing"

func TestDeclared_FoundAndDone(t *testing.T) {
	t.Parallel()
	for _, x := range []struct {
		name string
		wish Wish
		f    Found
		want Step
	}{
		{"on no server and never seen", Wish{}, Found{Complete: true}, StepCreate},
		{"on no server, and the record may lack it", Wish{}, Found{}, StepWait},
		{"the same, and a person asks for it", Wish{Agreed: true}, Found{}, StepCreate},
		{"on the primary, never in the group", Wish{}, Found{Exists: true, Complete: true}, StepJoin},
		{"the same, and the record may lack it", Wish{}, Found{Exists: true}, StepJoin},
		{"created by the operator, not joined yet", Wish{}, Found{Exists: true, Known: true, Complete: true}, StepJoin},
		{"in the group", Wish{}, Found{Exists: true, Grouped: true, Known: true, Joined: true}, StepNothing},
		{"taken out of the group", Wish{}, Found{Exists: true, Known: true, Joined: true, Complete: true}, StepRemoved},
		{"taken out, and a person asks for it", Wish{Agreed: true}, Found{Exists: true, Known: true, Joined: true, Complete: true}, StepJoin},
		{"restored just now in the place of another one", Wish{}, Found{Exists: true, Replaces: true, AgeMinutes: 9, Complete: true}, StepSettle},
		{"the same, and a person asks for it", Wish{Agreed: true}, Found{Exists: true, Replaces: true}, StepJoin},
		{"the same, ten minutes later", Wish{}, Found{Exists: true, Replaces: true, AgeMinutes: 10, Complete: true}, StepJoin},
		{"seen before, on a new server", Wish{}, Found{Seen: true, Complete: true}, StepLost},
		{"the same, and a person asks for it", Wish{Agreed: true}, Found{Seen: true, Complete: true}, StepCreate},
		{"seen before, and dropped", Wish{}, Found{Seen: true, Known: true, Complete: true}, StepDropped},
		{"dropped", Wish{}, Found{Known: true, Joined: true, Complete: true}, StepDropped},
		{"dropped before it had joined", Wish{}, Found{Known: true, Complete: true}, StepDropped},
		{"dropped, and a person asks for it", Wish{Agreed: true}, Found{Known: true, Joined: true, Complete: true}, StepCreate},
		{"outside, on no server", Wish{Outside: true}, Found{Complete: true}, StepCreate},
		{"outside, where it belongs", Wish{Outside: true}, Found{Exists: true, Known: true, Complete: true}, StepNothing},
		{"outside, on the former primary only", Wish{Outside: true}, Found{Known: true, Complete: true}, StepDropped},
		{"outside, and a person adds it", Wish{Outside: true, Agreed: true}, Found{Exists: true}, StepJoin},
		{"outside, but in the group", Wish{Outside: true}, Found{Exists: true, Grouped: true}, StepNothing},
	} {
		if got := Declared(x.wish, x.f); got != x.want {
			t.Errorf("%s: %s, want %s", x.name, got, x.want)
		}
	}
}
