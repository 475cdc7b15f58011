//go:build linux

package benchbackup

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"sync/atomic"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive/archivetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/cloud"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/stores"
)

func (b bench) open(t *testing.T, endpoint string) store.Store {
	l := b.weed.Location("plan")
	l.S3.Endpoint = endpoint
	s, err := cloud.Open(l, stores.ReadWrite.For(l))
	must(t, err)

	return s
}

// counting returns an endpoint that counts the HTTP requests on their way to the store.
func (b bench) counting(t *testing.T, requests *atomic.Int64) string {
	target, err := url.Parse(b.weed.Endpoint)
	must(t, err)
	transport := &http.Transport{MaxIdleConnsPerHost: 64}
	proxy := httptest.NewServer(&httputil.ReverseProxy{
		Transport: transport,
		Rewrite: func(r *httputil.ProxyRequest) {
			requests.Add(1)
			r.SetURL(target)
			r.Out.Host = r.In.Host // it is signed
		},
	})
	t.Cleanup(proxy.Close)

	return proxy.URL
}

// plan compares the plans for the same time of day in a large archive and in one of two days and one database.
func (b bench) plan(t *testing.T) {
	end := time.Now().Truncate(time.Hour)
	shape := func(id string, days, databases int) archivetest.Shape {
		s := archivetest.Month(end)
		s.ID = id
		s.Start = end.Add(-time.Duration(days) * 24 * time.Hour)
		s.Days = days
		s.Databases = databases
		begin := time.Now()
		_, err := archivetest.Fill(t.Context(), b.open(t, b.weed.Endpoint), s, 16)
		must(t, err)
		t.Logf("wrote %d days of %d databases in %s", days, databases, time.Since(begin).Round(time.Second))

		return s
	}
	small := shape("demo-small1", 2, 1)
	large := shape("demo-large1", setting(t, "BENCH_DAYS", 30), setting(t, "BENCH_DATABASES", 10))
	var requests atomic.Int64
	endpoint := b.counting(t, &requests)

	measure := func(s archivetest.Shape, at time.Time) int64 {
		requests.Store(0)
		begin := time.Now()
		a, err := archive.Open(t.Context(), b.open(t, endpoint), s.ID)
		must(t, err)
		plan, err := a.Plan(t.Context(), archive.Request{Database: archivetest.Database(s.Databases - 1).Name, At: at})
		must(t, err)
		took := time.Since(begin).Round(time.Millisecond)
		t.Logf("%2d days: %3d steps to %s, %3d requests, %s",
			s.Days, len(plan.Steps), plan.Until.Format(time.DateTime), requests.Load(), took)

		if took >= 10*time.Second {
			t.Error("the limit is 10s")
		}

		return requests.Load()
	}
	const slack = 10 // for a differential, terms and a further page
	for _, into := range []time.Duration{time.Hour + time.Minute, 23*time.Hour + time.Minute} {
		base := measure(small, small.Start.Add(24*time.Hour+into))
		if got := measure(large, large.Start.Add(time.Duration(large.Days/2)*24*time.Hour+into)); got > base+slack {
			t.Errorf("the requests grow with the archive: %d instead of %d", got, base)
		}
	}

	if base, got := measure(small, time.Time{}), measure(large, time.Time{}); got > base+slack {
		t.Errorf("the requests for the latest moment grow with the archive: %d instead of %d", got, base)
	}
}
