package cloud

import (
	"net/http"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
)

// hostRecorder answers each request itself, so nothing is sent.
type hostRecorder struct{ host string }

func (h *hostRecorder) RoundTrip(r *http.Request) (*http.Response, error) {
	h.host = r.URL.Host
	return &http.Response{StatusCode: http.StatusNoContent, Body: http.NoBody, Request: r}, nil
}

func TestS3_UsesAmazonsDualStackHostsOnlyIfTheEndpointIsOne(t *testing.T) {
	t.Parallel()

	for endpoint, want := range map[string]string{
		"":                                   "sql.s3.eu-west-1.amazonaws.com",
		"https://s3.eu-west-1.amazonaws.com": "sql.s3.eu-west-1.amazonaws.com",
		"https://s3.dualstack.eu-west-1.amazonaws.com": "sql.s3.dualstack.eu-west-1.amazonaws.com",
	} {
		var seen hostRecorder
		keys := backup.Credentials{AccessKeyID: "id", SecretAccessKey: "hush"}

		s, err := newS3(backup.S3{Bucket: "sql", Region: "eu-west-1", Endpoint: endpoint}, keys, &seen, &identity{})
		if err != nil {
			t.Fatal(err)
		}

		if err := s.deleteObject(t.Context(), "key"); err != nil || seen.host != want {
			t.Errorf("endpoint %q: got %s, %v; want %s", endpoint, seen.host, err, want)
		}
	}
}
