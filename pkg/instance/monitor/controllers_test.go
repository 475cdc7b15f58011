//go:build linux

package monitor

import (
	"context"
	"net"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/directory"
)

// fakeDNS has one SRV record, and answers other questions with its error.
type fakeDNS struct {
	record string
	err    error
}

var errNoRecord = &net.DNSError{Err: "no such host", IsNotFound: true}

func (f fakeDNS) LookupSRV(_ context.Context, service, protocol, name string) (string, []*net.SRV, error) {
	if f.record == "_"+service+"._"+protocol+"."+name {
		return "", []*net.SRV{{Target: "dc1.corp.test.", Port: 88}}, nil
	}

	return "", nil, f.err
}

func TestFindControllers_NeedsANameOrAnSRVRecord(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		controllers []string
		dns         fakeDNS
		says        string
	}{
		"named controllers": {controllers: []string{"dc1.corp.test"}, dns: fakeDNS{err: errNoRecord}},
		"a record for TCP":  {dns: fakeDNS{record: "_kerberos._tcp.CORP.TEST.", err: errNoRecord}},
		"a record for UDP":  {dns: fakeDNS{record: "_kerberos._udp.CORP.TEST.", err: errNoRecord}},
		"only hostAliases":  {dns: fakeDNS{err: errNoRecord}, says: "no SRV record _kerberos._tcp.CORP.TEST"},
		"DNS is down":       {dns: fakeDNS{err: &net.DNSError{Err: "i/o timeout"}}, says: "i/o timeout"},
	} {
		m := &Monitor{resolver: c.dns}

		got := m.whyNoDomainController(t.Context(), &directory.Domain{Realm: "CORP.TEST", Controllers: c.controllers})

		if (got == "") != (c.says == "") || !strings.Contains(got, c.says) {
			t.Errorf("%s: got %q, want %q", name, got, c.says)
		}
	}
}
