package scaling_test

import "testing"

func TestKnownReplicas_FindsAnUnrecordedReplicaOfAGroupWithALongName(t *testing.T) {
	t.Parallel()

	g := group(3, 3)
	g.Policy.Name = "a-name-that-no-replica-begins-with"
	g.Policy.KnownReplicas = g.Policy.KnownReplicas[:2]

	if known := g.KnownReplicas(); len(known) != 3 || known[2].Name != "g-2" {
		t.Errorf("got %+v, want g-2 as the third replica", known)
	}
}
