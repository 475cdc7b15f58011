package config

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestUsableSettings_LeaveOutWhatLocksTheOperatorOut(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		key, value string
		kept       bool
	}{
		{"network.tlsprotocols", "1.2", true},
		{"network.tlsprotocols", "1.3,1.2", true},
		{"network.tlsprotocols", "1.0,1.1", false},
		{"network.forcestrict", "0", true},
		{"network.forcestrict", "1", false},
		{"network.forcestrict", "true", false},
		{"network.ipaddress", "0.0.0.0", true},
		{"network.ipaddress", "10.0.0.7", false},
		{"network.ipaddress", "127.0.0.1", false},
		{"network.tlsciphers", "AES256-GCM-SHA384:AES128-SHA256:AES128-SHA", false},
		{"network.tlsciphers", "AES128-SHA:ECDHE-RSA-AES128-GCM-SHA256", true},
		{"network.tlsciphers", "ECDHE-ECDSA-AES128-GCM-SHA256", false},
		{"network.tlsciphers", "ECDHE-RSA-AES256-SHA384:ECDHE-RSA-AES128-SHA256", false},
		{"network.tlsciphers", "HIGH:!aNULL:!MD5", true},
		{"network.tlsciphers", "HIGH:!ECDHE", false},
		{"network.TcpPort", "1500", false},
		{"memory.MemoryLimitMB", "4096", true},
		{"memory.memory_optimized", "1", true},
	} {
		usable, leftOut := UsableSettings(map[string]string{c.key: c.value})
		want := map[string]string{strings.ToLower(c.key): c.value}
		if !c.kept {
			want = nil
		}
		if diff := cmp.Diff(want, usable); diff != "" || (len(leftOut) == 0) != c.kept {
			t.Errorf("%s = %s: left out %q, usable (-want +got):\n%s", c.key, c.value, leftOut, diff)
		}
	}
	usable, leftOut := UsableSettings(map[string]string{"memory.MemoryLimitMB": "1", "memory.memorylimitmb": "2"})
	if usable["memory.memorylimitmb"] != "2" || len(leftOut) != 1 {
		t.Errorf("the same setting twice: %v, left out %q", usable, leftOut)
	}
}
