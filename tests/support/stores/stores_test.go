package stores_test

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/minio/minio-go/v7"
	"golang.org/x/sync/errgroup"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/cloud"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/ports"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/stores"
)

// twoParts is one byte more than the size of a part.
const twoParts = 16<<20 + 1

func open(t *testing.T, c backup.Credentials) store.Store {
	t.Helper()
	s, err := cloud.Open(c.For, c)
	must(t, err)
	t.Cleanup(func() { s.(io.Closer).Close() })

	return s
}

func must(t *testing.T, err error) {
	t.Helper()

	if err != nil {
		t.Fatal(err)
	}
}

// mistake is what a user gets wrong, and the sentence and the remedy that follow. HOST stands for the store.
type mistake struct {
	name            string
	change          func(*backup.Credentials)
	reason          store.Reason
	message, remedy string
}

func (m mistake) expect(t *testing.T, c backup.Credentials, err error) {
	t.Helper()
	t.Logf("%v\n\tfix: %s", err, store.RemedyOf(err))

	want := strings.ReplaceAll(m.message, "HOST", c.For.Host())
	if store.ReasonOf(err) != m.reason || err.Error() != want || !strings.Contains(store.RemedyOf(err), m.remedy) {
		t.Errorf("got %s; want %s: %s\n\tfix: …%s…", store.ReasonOf(err), m.reason, want, m.remedy)
	}
}

func tryMistakes(t *testing.T, good func(prefix string) backup.Credentials, mistakes []mistake) {
	for _, m := range mistakes {
		t.Run(m.name, func(t *testing.T) {
			t.Parallel()
			prefix := rand.Text()
			ledger := open(t, good(prefix))
			must(t, ledger.Put(t.Context(), "ledger", []byte("kept")))
			c := good(prefix)
			m.change(&c)
			s := open(t, c)
			m.expect(t, c, checkRights(t, s))

			if _, err := s.Stat(t.Context(), "ledger"); errors.Is(err, store.ErrNotFound) {
				t.Errorf("the mistake looks like a missing object: %v", err)
			}

			if data, err := ledger.Get(t.Context(), "ledger", 10); string(data) != "kept" {
				t.Errorf("the object is now %q, %v", data, err)
			}
		})
	}
}

// manyKeys lists more than one page.
func manyKeys(t *testing.T, s store.Store, n int) {
	long.Only(t, "it writes a thousand objects")
	var want, got []string
	var g errgroup.Group
	g.SetLimit(8)

	for i := range n {
		key := fmt.Sprintf("l/%05d", i)
		want = append(want, key)
		g.Go(func() error { return s.Put(t.Context(), key, nil) })
	}

	must(t, g.Wait())

	for o, err := range s.List(t.Context(), store.Query{Prefix: "l/", StartAfter: want[2]}) {
		must(t, err)
		got = append(got, o.Key)
	}

	if !slices.Equal(got, want[3:]) {
		t.Errorf("listed %d keys, want %d in order", len(got), n-3)
	}
}

func TestSeaweedFS(t *testing.T) {
	t.Parallel()
	weed := stores.StartSeaweedFS(t)
	good := func(prefix string) backup.Credentials { return stores.ReadWrite.For(weed.Location(prefix)) }
	t.Run("Conformance", func(t *testing.T) {
		storetest.Conformance(t, twoParts, func(t *testing.T) store.Store {
			c := good("/prod//" + rand.Text() + "/")
			c.For.S3.Endpoint = weed.TLSEndpoint + "/"
			c.CA = weed.CA

			return open(t, c)
		})
	})
	t.Run("Resumes", func(t *testing.T) {
		t.Parallel()
		c := good("resumes")
		resumes(t, c, &c.For.S3.Endpoint)
	})
	t.Run("ManyKeys", func(t *testing.T) { manyKeys(t, open(t, good("many")), 1010) })
	t.Run("Mistakes", func(t *testing.T) { tryMistakes(t, good, s3Mistakes(t, weed)) })
	t.Run("PastedKeys", func(t *testing.T) {
		c, err := store.CredentialsFromSecret(weed.Location("pasted"), "Secret s3-keys", map[string][]byte{
			backup.KeyAccessKeyID:     []byte("\ufeffreadwrite\r\n"),
			backup.KeySecretAccessKey: []byte(` "` + stores.ReadWrite.SecretKey() + "\"\n"),
		})
		must(t, err)
		must(t, checkRights(t, open(t, c)))
	})
	t.Run("Clock", func(t *testing.T) {
		// The clock of a bubble is in the year 2000.
		synctest.Test(t, func(t *testing.T) {
			err := checkRights(t, open(t, good("clock")))
			t.Log(err)

			if store.ReasonOf(err) != store.ReasonClock || !strings.Contains(err.Error(), " behind that of 127.0.0.1") {
				t.Errorf("got %s", store.ReasonOf(err))
			}
		})
	})
	t.Run("Quota", func(t *testing.T) {
		must(t, weed.CreateBucket(t.Context(), "small"))
		c := good("")
		c.For.S3.Bucket = "small"
		s := open(t, c)
		var err error
		// The master learns the size of a volume with its next heartbeat.
		for limit := time.Now().Add(time.Minute); err == nil && time.Now().Before(limit); {
			weed.Shell(t, "lock", "s3.bucket.quota -name=small -op=set -sizeMB=1",
				"s3.bucket.quota.enforce -apply", "unlock")
			err = checkRights(t, s)
		}

		mistake{
			reason:  store.ReasonUnavailable,
			message: "HOST fails to write to bucket small (500 InternalError)",
			remedy:  "quota",
		}.expect(t, c, err)
	})
	t.Run("AbortUploads", func(t *testing.T) {
		for _, key := range []string{"abort/a/1", "abort/b/1", "other/a/1"} {
			id, err := weed.Client.NewMultipartUpload(t.Context(), stores.Bucket, key, minio.PutObjectOptions{})
			must(t, err)
			_, err = weed.Client.PutObjectPart(
				t.Context(), stores.Bucket, key, id, 1, strings.NewReader("part"), 4, minio.PutObjectPartOptions{},
			)
			must(t, err)
		}

		s := open(t, good("abort"))
		for _, step := range []struct {
			age  time.Duration
			want int
		}{{age: time.Hour, want: 0}, {age: -time.Hour, want: 1}, {age: -time.Hour, want: 0}} {
			if n, err := s.AbortUploads(t.Context(), "a/", time.Now().Add(-step.age)); n != step.want || err != nil {
				t.Errorf("aborted %d uploads older than %s, %v; want %d", n, step.age, err, step.want)
			}
		}
	})
}

func closedPort(t *testing.T) string {
	p, err := ports.Free(1)
	must(t, err)

	return fmt.Sprint("http://127.0.0.1:", p[0])
}

func s3Mistakes(t *testing.T, weed *stores.SeaweedFS) []mistake {
	as := func(i stores.Identity) func(*backup.Credentials) {
		return func(c *backup.Credentials) { *c = i.For(c.For) }
	}
	at := func(endpoint, ca string) func(*backup.Credentials) {
		return func(c *backup.Credentials) {
			c.For.S3.Endpoint = endpoint
			c.CA = ca
		}
	}
	otherCA, _, _ := stores.Certificate(t)
	const denied = "HOST does not allow the key in Secret s3-keys to %s bucket sql (403 AccessDenied)"

	return []mistake{
		{
			name:    "KeyID",
			change:  as("unknown"),
			reason:  store.ReasonKey,
			message: "HOST refuses the key in Secret s3-keys (403 InvalidAccessKeyId)",
			remedy:  "AWS_ACCESS_KEY_ID in Secret s3-keys",
		},
		{
			name:    "SecretKey",
			change:  func(c *backup.Credentials) { c.SecretAccessKey += "x" },
			reason:  store.ReasonKey,
			message: "HOST refuses the key in Secret s3-keys (403 SignatureDoesNotMatch)",
			remedy:  "AWS_SECRET_ACCESS_KEY in Secret s3-keys",
		},
		{
			name:    "NoList",
			change:  as(stores.NoList),
			reason:  store.ReasonDenied,
			message: fmt.Sprintf(denied, "list"),
			remedy:  "s3:ListBucket",
		},
		{
			name:    "NoWrite",
			change:  as(stores.ReadOnly),
			reason:  store.ReasonDenied,
			message: fmt.Sprintf(denied, "write to"),
			remedy:  "s3:PutObject",
		},
		{
			name:    "NoRead",
			change:  as(stores.WriteOnly),
			reason:  store.ReasonDenied,
			message: fmt.Sprintf(denied, "read from"),
			remedy:  "s3:GetObject",
		},
		{
			name:    "Bucket",
			change:  func(c *backup.Credentials) { c.For.S3.Bucket = "typo" },
			reason:  store.ReasonNoBucket,
			message: "HOST has no bucket typo",
			remedy:  "store.s3.bucket",
		},
		{
			name: "BucketWithRegion",
			change: func(c *backup.Credentials) {
				c.For.S3.Bucket = "typo"
				c.For.S3.Region = "us-east-1"
			},
			reason:  store.ReasonNoBucket,
			message: "HOST has no bucket typo",
			remedy:  "store.s3.bucket",
		},
		{
			name:    "NoCA",
			change:  at(weed.TLSEndpoint, ""),
			reason:  store.ReasonCertificate,
			message: "the certificate of HOST is signed by an unknown CA",
			remedy:  "caConfigMapRef",
		},
		{
			name:    "OtherCA",
			change:  at(weed.TLSEndpoint, string(otherCA)),
			reason:  store.ReasonCertificate,
			message: "the certificate of HOST is signed by another CA than the configured one",
			remedy:  "caConfigMapRef",
		},
		{
			name:    "HTTPForHTTPS",
			change:  at(strings.Replace(weed.TLSEndpoint, "https", "http", 1), ""),
			reason:  store.ReasonProtocol,
			message: "HOST requires TLS",
			remedy:  "with https://",
		},
		{
			name:    "HTTPSForHTTP",
			change:  at(strings.Replace(weed.Endpoint, "http", "https", 1), ""),
			reason:  store.ReasonProtocol,
			message: "HOST does not use TLS",
			remedy:  "with http://",
		},
		{
			name:    "Down",
			change:  at(closedPort(t), ""),
			reason:  store.ReasonUnreachable,
			message: "HOST refuses the connection",
			remedy:  "store.s3.endpoint",
		},
	}
}

func TestAzurite(t *testing.T) {
	t.Parallel()
	azurite := stores.StartAzurite(t)
	good := func(prefix string) backup.Credentials {
		return azurite.Credentials(t, azurite.Location(prefix), "rwdl")
	}
	t.Run("Conformance", func(t *testing.T) {
		storetest.Conformance(t, twoParts, func(t *testing.T) store.Store {
			return open(t, good("/prod//"+rand.Text()+"/"))
		})
	})
	t.Run("Mistakes", func(t *testing.T) { tryMistakes(t, good, azureMistakes(t, azurite)) })
	t.Run("Resumes", func(t *testing.T) {
		c := good("resumes")
		resumes(t, c, &c.For.Azure.ContainerURL)
	})
	t.Run("Replaced", func(t *testing.T) {
		c := good("replaced")
		neverJoinsVersions(t, open(t, good("replaced")), c, &c.For.Azure.ContainerURL)
	})
	t.Run("PastedURL", func(t *testing.T) {
		c := good("pasted")
		c, err := store.CredentialsFromSecret(c.For, c.Origin, map[string][]byte{
			backup.KeySASToken: []byte("'" + c.For.Azure.ContainerURL + "?" + c.SASToken + "'\n"),
		})
		must(t, err)
		must(t, checkRights(t, open(t, c)))
	})
}

func azureMistakes(t *testing.T, a *stores.Azurite) []mistake {
	year := func(y int) time.Time { return time.Date(y, 1, 1, 0, 0, 0, 0, time.UTC) }
	token := func(container, permissions string, from, to int) func(*backup.Credentials) {
		sas := a.SAS(t, container, permissions, year(from), year(to))

		return func(c *backup.Credentials) {
			c.SASToken = sas
			c.For.Azure.ContainerURL = a.AccountURL + "/" + container
		}
	}
	at := func(url string) func(*backup.Credentials) {
		return func(c *backup.Credentials) { c.For.Azure.ContainerURL = url + "/sql" }
	}
	const denied = "HOST does not allow the SAS token in Secret sas to %s container sql (403 " +
		"AuthorizationPermissionMismatch)"

	return []mistake{
		{
			name:    "Signature",
			change:  func(c *backup.Credentials) { c.SASToken = strings.Replace(c.SASToken, "sig=", "sig=A", 1) },
			reason:  store.ReasonKey,
			message: "HOST refuses the SAS token in Secret sas (403 AuthorizationFailure)",
			remedy:  "correct Secret sas",
		},
		{
			name:    "Expired",
			change:  token("sql", "rwdl", 2020, 2021),
			reason:  store.ReasonKey,
			message: "the SAS token in Secret sas expired at 2021-01-01T00:00:00Z",
			remedy:  "new SAS token",
		},
		{
			name:    "Early",
			change:  token("sql", "rwdl", 2200, 2201),
			reason:  store.ReasonKey,
			message: "the SAS token in Secret sas is not valid before 2200-01-01T00:00:00Z",
			remedy:  "new SAS token",
		},
		{
			name:    "NoList",
			change:  token("sql", "rwd", 2020, 2200),
			reason:  store.ReasonDenied,
			message: fmt.Sprintf(denied, "list"),
			remedy:  "needs l",
		},
		{
			name:    "NoWrite",
			change:  token("sql", "rl", 2020, 2200),
			reason:  store.ReasonDenied,
			message: fmt.Sprintf(denied, "write to"),
			remedy:  "needs w",
		},
		{
			name:    "NoRead",
			change:  token("sql", "wdl", 2020, 2200),
			reason:  store.ReasonDenied,
			message: fmt.Sprintf(denied, "read from"),
			remedy:  "needs r",
		},
		{
			name:    "NoDelete",
			change:  token("sql", "rwl", 2020, 2200),
			reason:  store.ReasonDenied,
			message: "old backups cannot be deleted: " + fmt.Sprintf(denied, "delete from"),
			remedy:  "needs d",
		},
		{
			name:    "Container",
			change:  token("typo", "rwdl", 2020, 2200),
			reason:  store.ReasonNoBucket,
			message: "HOST has no container typo",
			remedy:  "store.azure.containerURL",
		},
		{
			name:    "HTTPSForHTTP",
			change:  at(strings.Replace(a.AccountURL, "http", "https", 1)),
			reason:  store.ReasonProtocol,
			message: "HOST does not use TLS",
			remedy:  "with http://",
		},
		{
			name:    "Down",
			change:  at(closedPort(t)),
			reason:  store.ReasonUnreachable,
			message: "HOST refuses the connection",
			remedy:  "store.azure.containerURL",
		},
	}
}

func checkRights(t *testing.T, s store.Store) error {
	_, err := store.Check(t.Context(), s, "probe")
	return err
}
