package config

import (
	"maps"
	"strings"
	"testing"
)

func TestUsableOptions_LeavesOutWhatIsOwnedOrHarmful(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		value int32
		says  string
	}{
		"Max Server Memory (MB)":    {value: 4096, says: "resources.limits.memory"},
		"min server memory":         {value: 0, says: "resources.limits.memory"},
		"show advanced options":     {value: 1, says: "instance manager"},
		"Agent XPs":                 {value: 1, says: "sqlagent.enabled"},
		"user connections":          {value: 2, says: "lock out"},
		"query governor cost limit": {value: 1, says: "lock out"},
		"user options":              {value: 514, says: "IMPLICIT_TRANSACTIONS"},
		"network packet size (B)":   {value: 32767, says: "encrypted"},
		"c2 audit mode":             {value: 1, says: "common criteria"},
		"affinity mask":             {value: 3, says: "ALTER SERVER"},
		"allow updates":             {value: 1, says: "RECONFIGURE"},
		"priority boost":            {value: 1, says: "no successor"},
		strings.Repeat("x", 999):    {value: 1, says: "long name"},
	} {
		usable, leftOut := UsableOptions(map[string]int32{name: c.value})
		if len(usable) > 0 {
			t.Errorf("%s is usable: %v", name, usable)
		}

		if len(leftOut) != 1 {
			t.Fatalf("%s: want one reason, got %q", name, leftOut)
		}

		if !strings.Contains(leftOut[0], c.says) {
			t.Errorf("%s: the reason %q does not say %q", name, leftOut[0], c.says)
		}

		if len(leftOut[0]) > 250 {
			t.Errorf("%s: the reason is too long: %q", name, leftOut[0])
		}
	}

	usable, leftOut := UsableOptions(map[string]int32{
		"Fill Factor (%)":          80,
		"fill factor":              80,
		"c2 audit mode":            0,
		"user options":             512,
		"ft crawl bandwidth (min)": 1,
		"clr enabled":              1,
		"CLR enabled":              0,
	})
	if want := map[string]int64{
		"fill factor":              80,
		"c2 audit mode":            0,
		"user options":             512,
		"ft crawl bandwidth (min)": 1,
	}; !maps.Equal(usable, want) || len(leftOut) != 2 {
		t.Errorf("%v, %q", usable, leftOut)
	}
}

func TestOptionKey_KnowsMinutesFromMinimum(t *testing.T) {
	t.Parallel()

	for name, want := range map[string]string{
		"recovery interval (min)":         "recovery interval",
		"ADR cleaner retry timeout (min)": "adr cleaner retry timeout",
		"ft notify bandwidth (min)":       "ft notify bandwidth (min)",
	} {
		if got := OptionKey(name); got != want {
			t.Errorf("%s: %q", name, got)
		}
	}
}
