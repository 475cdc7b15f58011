package cloud

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
)

// These tests script what the real stores of tests/support/stores cannot be made to do.

const secret = "hunter2"

func inS3(endpoint string) backup.Credentials {
	l := backup.Location{S3: &backup.S3{Endpoint: endpoint, Bucket: "sql", Region: "us-east-1"}}
	return backup.Credentials{AccessKeyID: "id", SecretAccessKey: secret, Origin: "Secret keys", For: l}
}

func inAzure(endpoint string) backup.Credentials {
	l := backup.Location{Azure: &backup.Azure{ContainerURL: endpoint + "/sql"}}
	return backup.Credentials{SASToken: "sig=" + secret, Origin: "Secret keys", For: l}
}

func noEnv(string) string { return "" }

func serve(t *testing.T, h http.HandlerFunc) string {
	server := httptest.NewServer(h)
	t.Cleanup(server.Close)

	return server.URL
}

func mustOpen(t *testing.T, c backup.Credentials, getenv func(string) string) *remote {
	t.Helper()
	l := defaultLimits
	l.firstRetryDelay = time.Millisecond
	l.partSize = 1000

	s, err := openRemote(c.For, c, l, getenv)
	if err != nil {
		t.Fatal(err)
	}

	return s
}

func wantFailure(t *testing.T, err error, reason store.Reason, says string) {
	t.Helper()

	text := fmt.Sprint(err, "; ", store.RemedyOf(err))
	if store.ReasonOf(err) != reason || !strings.Contains(text, says) || strings.Contains(text, secret) {
		t.Errorf("got %s: %s\nwant %s: …%s…", store.ReasonOf(err), text, reason, says)
	}
}

func refuse(w http.ResponseWriter, status int, code, more string) {
	w.WriteHeader(status)
	fmt.Fprintf(w, "<Error><Code>%s</Code>%s<RequestId>%s</RequestId></Error>", code, more, secret)
}

func TestRefusals(t *testing.T) {
	t.Parallel()

	for _, c := range []struct {
		in         func(string) backup.Credentials
		status     int
		code, more string
		reason     store.Reason
		says       string
	}{
		{
			in:     inS3,
			status: 400,
			code:   "AuthorizationHeaderMalformed",
			more:   "<Region>eu-west-1</Region>",
			reason: store.ReasonRegion,
			says:   "set store.s3.region to eu-west-1",
		},
		{
			in:     inS3,
			status: 301,
			code:   "PermanentRedirect",
			more:   "",
			reason: store.ReasonRegion,
			says:   "store.s3.region",
		},
		{
			in:     inS3,
			status: 403,
			code:   "RequestTimeTooSkewed",
			more:   "",
			reason: store.ReasonClock,
			says:   "differs too much",
		},
		{
			in:     inS3,
			status: 403,
			code:   "QuotaExceeded",
			more:   "",
			reason: store.ReasonFull,
			says:   "has no space left for bucket sql",
		},
		{in: inS3, status: 507, code: "XMinioStorageFull", more: "", reason: store.ReasonFull, says: "raise the quota"},
		{
			in:     inS3,
			status: 403,
			code:   "AccessDenied",
			more:   "<Message>Bucket is read-only</Message>",
			reason: store.ReasonReadOnly,
			says:   "is read-only",
		},
		{
			in:     inS3,
			status: 403,
			code:   "AccessDenied",
			more:   "<Message>protected by object lock</Message>",
			reason: store.ReasonLocked,
			says:   "protected by a lock",
		},
		{in: inS3, status: 400, code: "ExpiredToken", more: "", reason: store.ReasonKey, says: "correct Secret keys"},
		{in: inS3, status: 503, code: "SlowDown", more: "", reason: store.ReasonUnavailable, says: "(503 SlowDown)"},
		{
			in:     inS3,
			status: 400,
			code:   "Novel",
			more:   "<Message>" + secret + "</Message>",
			reason: store.ReasonOther,
			says:   "(400 Novel)",
		},
		{
			in:     inS3,
			status: 409,
			code:   "ObjectLockedByBucketPolicy",
			more:   "",
			reason: store.ReasonLocked,
			says:   "protected by a lock",
		},
		{
			in:     inS3,
			status: 403,
			code:   "AccessDenied",
			more:   "<Message>not authorized to perform: kms:GenerateDataKey</Message>",
			reason: store.ReasonDenied,
			says:   "kms:Decrypt",
		},
		{in: inS3, status: 400, code: "KMS.DisabledException", more: "", reason: store.ReasonDenied, says: "KMS key"},
		{in: inS3, status: 400, code: "CloudKmsDisabledKey", more: "", reason: store.ReasonDenied, says: "KMS key"},
		{in: inS3, status: 403, code: "RetentionPolicyNotMet", reason: store.ReasonLocked, says: "protected by a lock"},
		{in: inS3, status: 403, code: "ObjectUnderActiveHold", reason: store.ReasonLocked, says: "protected by a lock"},
		{in: inAzure, status: 409, code: "SnapshotsPresent", more: "", reason: store.ReasonLocked, says: "snapshots"},
		{in: inAzure, status: 412, code: "LeaseIdMissing", more: "", reason: store.ReasonLocked, says: "lease"},
		{
			in:     inAzure,
			status: 403,
			code:   "AccountIsDisabled",
			more:   "",
			reason: store.ReasonReadOnly,
			says:   "container sql",
		},
		{
			in:     inAzure,
			status: 409,
			code:   "BlobImmutableDueToPolicy",
			more:   "",
			reason: store.ReasonLocked,
			says:   "retentionDays",
		},
		{
			in:     inAzure,
			status: 403,
			code:   "AuthenticationFailed",
			more:   "<Message>" + secret + "</Message>",
			reason: store.ReasonKey,
			says:   "the SAS token in Secret keys",
		},
	} {
		t.Run(c.code, func(t *testing.T) {
			t.Parallel()
			url := serve(t, func(w http.ResponseWriter, _ *http.Request) { refuse(w, c.status, c.code, c.more) })
			wantFailure(t, mustOpen(t, c.in(url), noEnv).Put(t.Context(), "a", nil), c.reason, c.says)
		})
	}
}

func eachKind(t *testing.T, test func(*testing.T, func(string) backup.Credentials)) {
	t.Parallel()

	for name, in := range map[string]func(string) backup.Credentials{"S3": inS3, "Azure": inAzure} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, in)
		})
	}
}

func TestASkewedClockIsThatOfTheNodeInAPod(t *testing.T) {
	url := serve(t, func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusForbidden)
		fmt.Fprint(w, "<Error><Code>RequestTimeTooSkewed</Code></Error>")
	})
	inPod := func(name string) string { return map[string]string{"KUBERNETES_SERVICE_HOST": "10.0.0.1"}[name] }

	for machine, getenv := range map[string]func(string) string{"the node": inPod, "this machine": noEnv} {
		err := mustOpen(t, inS3(url), getenv).Delete(t.Context(), "a")
		wantFailure(t, err, store.ReasonClock, "the clock of "+machine)
	}
}

// The default page of an ingress must not make backups look deleted.
func TestAWebServerIsNoStore(t *testing.T) {
	eachKind(t, func(t *testing.T, in func(string) backup.Credentials) {
		s := mustOpen(t, in(serve(t, http.NotFound)), noEnv)
		_, err := s.Stat(t.Context(), "a")
		wantFailure(t, err, store.ReasonProtocol, "does not answer like")
		wantFailure(t, s.Delete(t.Context(), "a"), store.ReasonProtocol, "does not answer like")

		s = mustOpen(t, in(serve(t, func(w http.ResponseWriter, _ *http.Request) {
			fmt.Fprint(w, "<html><body>Welcome</body></html>")
		})), noEnv)
		var listed error
		for _, err := range s.List(t.Context(), store.Query{}) {
			listed = err
		}

		wantFailure(t, listed, store.ReasonProtocol, "does not answer like")
	})
}

func TestUnknownHost(t *testing.T) {
	t.Parallel()
	c := inS3("http://store.test")
	c.For.S3.AddressingStyle = "VirtualHost"
	s := mustOpen(t, c, noEnv)
	s.connections.DialContext = func(_ context.Context, _, address string) (net.Conn, error) {
		return nil, &net.OpError{
			Op:  "dial",
			Err: &net.DNSError{Name: strings.TrimSuffix(address, ":80"), IsNotFound: true},
		}
	}
	wantFailure(t, s.Put(t.Context(), "a", nil), store.ReasonDNS,
		"the host name sql.store.test does not exist; correct store.s3.endpoint, "+
			"or set store.s3.addressingStyle to Path")
}

func TestProxyVariablesApply(t *testing.T) {
	t.Parallel()
	proxy := serve(t, func(w http.ResponseWriter, r *http.Request) { refuse(w, 400, r.URL.Host, "") })
	s := mustOpen(t, inS3("http://store.test"), func(name string) string {
		return map[string]string{"http_proxy": proxy}[name]
	})
	s.connections.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		if "http://"+address != proxy {
			return nil, errors.New("not the proxy")
		}

		return new(net.Dialer).DialContext(ctx, network, address)
	}
	wantFailure(t, s.Put(t.Context(), "a", nil), store.ReasonOther, "(400 store.test)")
}

func TestASilentStoreEndsEachCall(t *testing.T) {
	eachKind(t, func(t *testing.T, in func(string) backup.Credentials) {
		url := serve(t, func(http.ResponseWriter, *http.Request) { <-t.Context().Done() })
		s := mustOpen(t, in(url), noEnv)
		s.limits.stallTimeout = 20 * time.Millisecond
		wantFailure(t, s.Upload(t.Context(), "a", strings.NewReader("a"), 1, nil), store.ReasonTimeout,
			"does not respond in time")
		s.limits.stallTimeout = time.Hour
		s.limits.callTimeout = 20 * time.Millisecond
		_, err := s.Stat(t.Context(), "a")
		wantFailure(t, err, store.ReasonTimeout, "does not respond in time")
	})
}

func TestDownload_ContinuesWithTheSameObject(t *testing.T) {
	eachKind(t, func(t *testing.T, in func(string) backup.Credentials) {
		data := storetest.Bytes(10_000)
		var replaced atomic.Bool
		var requests atomic.Int32
		url := serve(t, func(w http.ResponseWriter, r *http.Request) {
			version := int32(0)
			if n := requests.Add(1); replaced.Load() {
				version = n
			}

			w.Header().Set("ETag", fmt.Sprintf(`"%d"`, version))

			if from := r.Header.Get("X-Ms-Range"); from != "" {
				r.Header.Set("Range", from)
			}

			http.ServeContent(&cutOff{ResponseWriter: w, left: 1000}, r, "", time.Now(), bytes.NewReader(data))
		})

		s := mustOpen(t, in(url), noEnv)
		var got bytes.Buffer
		if _, err := s.Download(t.Context(), "a", &got, nil); err != nil || !bytes.Equal(got.Bytes(), data) {
			t.Errorf("%d bytes, %v", got.Len(), err)
		}

		replaced.Store(true)
		_, err := s.Download(t.Context(), "a", io.Discard, nil)
		wantFailure(t, err, store.ReasonDamaged, "a changed on its way")
	})
}

// cutOff ends a response early.
type cutOff struct {
	http.ResponseWriter
	left int
}

func (c *cutOff) Write(p []byte) (int, error) {
	n, err := c.ResponseWriter.Write(p[:min(len(p), c.left)])
	c.left -= n

	return n, err
}

func TestUpload_OutlastsTheRetriesOfTheClient(t *testing.T) {
	t.Parallel()
	var mu sync.Mutex
	var failures int
	parts := map[string][]byte{}
	url := serve(t, func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		mu.Lock()
		defer mu.Unlock()

		switch number := r.URL.Query().Get("partNumber"); {
		case r.URL.Query().Has("uploads"):
			fmt.Fprint(w, "<InitiateMultipartUploadResult><UploadId>u</UploadId></InitiateMultipartUploadResult>")
		case number == "":
			fmt.Fprint(w, "<CompleteMultipartUploadResult><Bucket>sql</Bucket></CompleteMultipartUploadResult>")
		case number == "2" && failures < 6:
			failures++
			refuse(w, 503, "SlowDown", "")
		default:
			parts[number] = body
		}
	})
	data := storetest.Bytes(2500)
	var done int64
	err := mustOpen(t, inS3(url), noEnv).Upload(t.Context(), "a", bytes.NewReader(data), 2500, func(n int64) {
		done = n
	})
	mu.Lock()
	defer mu.Unlock()

	if err != nil || done != 2500 || !bytes.Equal(slices.Concat(parts["1"], parts["2"], parts["3"]), data) {
		t.Errorf("%d parts, progress %d, %v", len(parts), done, err)
	}
}

func TestPartSize_KeepsTheNumberOfPartsAllowed(t *testing.T) {
	for _, size := range []int64{1, 160_000 << 20, 160_000<<20 + 1, 5 << 40} {
		if each := partSize(size, defaultLimits.partSize); each < 5<<20 || each > 4000<<20 || each*maxParts < size {
			t.Errorf("%d bytes go in parts of %d", size, each)
		}
	}
}

func TestList_FallsBackToVersion1(t *testing.T) {
	t.Parallel()

	for _, refuses := range []bool{true, false} {
		url := serve(t, func(w http.ResponseWriter, r *http.Request) {
			if refuses && r.URL.Query().Has("list-type") {
				refuse(w, 501, "NotImplemented", "")
				return
			}

			next := map[string]string{"": "a", "a": "b"}[r.URL.Query().Get("marker")]
			fmt.Fprintf(w,
				"<ListBucketResult><IsTruncated>%t</IsTruncated><Contents><Key>%s</Key></Contents></ListBucketResult>",
				next == "a", next)
		})
		var got string
		for o, err := range mustOpen(t, inS3(url), noEnv).List(t.Context(), store.Query{}) {
			got += fmt.Sprint(o.Key, err)
		}

		if got != "a<nil>b<nil>" {
			t.Errorf("refuses version 2: %t; listed %s", refuses, got)
		}
	}
}

// Azurite needs minutes to take the 5001 objects of two pages.
func TestList_FollowsThePagesOfAzure(t *testing.T) {
	t.Parallel()

	url := serve(t, func(w http.ResponseWriter, r *http.Request) {
		page := map[string][2]string{"": {"a", "2"}, "2": {"b", "3"}, "3": {"c", ""}}[r.URL.Query().Get("marker")]
		fmt.Fprintf(
			w,
			"<EnumerationResults><Blobs><Blob><Name>%s</Name></Blob></Blobs><NextMarker>%s</NextMarker></EnumerationResults>",
			page[0],
			page[1],
		)
	})
	var got string
	for o, err := range mustOpen(t, inAzure(url), noEnv).List(t.Context(), store.Query{StartAfter: "a"}) {
		got += fmt.Sprint(o.Key, err)
	}

	if got != "b<nil>c<nil>" {
		t.Errorf("listed %s", got)
	}
}

func TestOpen_RefusesWhatCannotWork(t *testing.T) {
	const local = "http://127.0.0.1"
	with := func(c backup.Credentials, change func(*backup.Credentials)) backup.Credentials {
		change(&c)
		return c
	}
	for says, c := range map[string]backup.Credentials{
		"exactly one":          {},
		"begins with https://": inS3("127.0.0.1:9000"),
		"has a path":           inS3(local + "/sql"),
		"belong in a Secret": with(inAzure(local), func(c *backup.Credentials) {
			c.For.Azure.ContainerURL += "?sig=" + secret
		}),
		"name of a container":   with(inAzure(local), func(c *backup.Credentials) { c.For.Azure.ContainerURL = local }),
		`a folder named ".."`:   with(inS3(local), func(c *backup.Credentials) { c.For.S3.Prefix = "a/../b" }),
		"no certificate in PEM": with(inS3(local), func(c *backup.Credentials) { c.CA = secret }),
	} {
		_, err := Open(c.For, c)
		wantFailure(t, err, store.ReasonInvalid, says)
	}

	_, err := Open(inS3(local+":1").For, inS3(local+":2"))
	wantFailure(t, err, store.ReasonInvalid, "have not arrived")
}

func TestTiersAndVersionsShow(t *testing.T) {
	eachKind(t, func(t *testing.T, in func(string) backup.Credentials) {
		s := mustOpen(t, in(serve(t, func(w http.ResponseWriter, r *http.Request) {
			h := w.Header()
			cold := strings.HasSuffix(r.URL.Path, "/cold")
			h.Set("Last-Modified", "Sun, 01 Nov 2026 01:00:00 GMT")
			h.Set("X-Amz-Version-Id", "1")
			h.Set("X-Ms-Version-Id", "1")
			h.Set("X-Amz-Storage-Class", "GLACIER") // a restored copy keeps its class

			switch {
			case r.URL.Query().Has("list-type"):
				fmt.Fprint(
					w,
					"<ListBucketResult><Contents><Key>cold</Key><StorageClass>GLACIER</StorageClass></Contents></ListBucketResult>",
				)
			case r.URL.Query().Has("comp"):
				fmt.Fprint(
					w,
					"<EnumerationResults><Blobs><Blob><Name>cold</Name><Properties><AccessTier>Archive</AccessTier></Properties></Blob></Blobs></EnumerationResults>",
				)
			case cold && r.Method == http.MethodGet:
				refuse(w, 403, "InvalidObjectState", "")
			case cold:
				h.Set("X-Ms-Access-Tier", "Archive")
			}
		})), noEnv)
		_, err := s.Stat(t.Context(), "cold")
		wantFailure(t, err, store.ReasonArchived, "archive tier")

		o, err := s.Stat(t.Context(), "restored")
		if err != nil || !o.Versioned {
			t.Errorf("restored: %+v, %v", o, err)
		}

		for o, err = range s.List(t.Context(), store.Query{}) {
			break
		}

		if !o.Cold {
			t.Errorf("listed: %+v, %v", o, err)
		}
	})
}
