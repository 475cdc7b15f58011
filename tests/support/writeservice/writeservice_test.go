package writeservice

import (
	"errors"
	"slices"
	"testing"
	"time"
)

func TestASecondEndpointIsAllowedOnlyAfterAnOutageAndWithoutCommits(t *testing.T) {
	one, two := []string{"a"}, []string{"a", "b"}

	for name, c := range map[string]struct {
		ready, writers []string
		sinceOutage    time.Duration
		want           error
	}{
		"one endpoint":               {one, one, time.Hour, nil},
		"the second refuses":         {two, one, time.Second, nil},
		"the second commits":         {two, two, time.Second, errSecondWriter},
		"the outage is too long ago": {two, one, MayLagFor + time.Second, errSecondEndpoint},
	} {
		commits := func(pod string) bool { return slices.Contains(c.writers, pod) }
		if err := CheckEndpoints(c.ready, c.sinceOutage, commits); !errors.Is(err, c.want) {
			t.Errorf("%s: got %v, want %v", name, err, c.want)
		}
	}
}

func TestASwitchoverBetweenTwoWritesIsNoSecondWriter(t *testing.T) {
	primary := "a"
	commitsAndSwitchesOver := func(pod string) bool {
		isPrimary := pod == primary
		primary = "b"

		return isPrimary
	}

	if err := CheckEndpoints([]string{"a", "b"}, time.Second, commitsAndSwitchesOver); err != nil {
		t.Error(err)
	}
}
