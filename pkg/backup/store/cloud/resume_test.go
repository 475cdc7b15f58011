package cloud

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/transfer"
)

func must(t *testing.T, err error) {
	t.Helper()

	if err != nil {
		t.Fatal(err)
	}
}

// twoVersions have nine ranges of 2 MiB, the last of one byte.
var twoVersions = sync.OnceValue(func() [2][]byte {
	data := storetest.Bytes(store.PartBytes + 2)
	return [2][]byte{data[1:], data[:len(data)-1]}
})

func serveVersion(n int) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("ETag", fmt.Sprintf(`"%d"`, n))
		http.ServeContent(w, r, "", time.Now(), bytes.NewReader(twoVersions()[n]))
	}
}

func atLastRange(last http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.Header.Get("Range"), fmt.Sprint("bytes=", store.PartBytes)) {
			last(w, r)
		} else {
			serveVersion(0)(w, r)
		}
	}
}

// No checksum is given, as in an import, so only the version protects the file.
func TestResumeDownload(t *testing.T) {
	eachKind(t, func(t *testing.T, in func(string) backup.Credentials) {
		for name, c := range map[string]struct {
			then              http.HandlerFunc
			lose              string
			version, requests int
			reason            store.Reason
		}{
			"same object":        {then: serveVersion(0), requests: 1 + partsAtOnce},
			"file lost":          {then: serveVersion(0), lose: transfer.PartialSuffix, requests: 10},
			"replaced meanwhile": {then: serveVersion(1), version: 1, requests: 10},
			"replaced midway":    {then: atLastRange(serveVersion(1)), reason: store.ReasonDamaged},
			"ranges ignored": {
				version:  1,
				requests: 2,
				then: func(w http.ResponseWriter, r *http.Request) {
					r.Header.Del("Range")
					serveVersion(1)(w, r)
				},
			},
			"ranges refused": {
				version:  1,
				requests: 2,
				then: func(w http.ResponseWriter, r *http.Request) {
					if r.Header.Get("Range") != "" {
						refuse(w, 501, "NotImplemented", "")
					} else {
						serveVersion(1)(w, r)
					}
				},
			},
			"no ETag": {
				version:  1,
				requests: 2,
				then: func(w http.ResponseWriter, r *http.Request) {
					http.ServeContent(w, r, "", time.Now(), bytes.NewReader(twoVersions()[1]))
				},
			},
		} {
			t.Run(name, func(t *testing.T) {
				file := filepath.Join(t.TempDir(), "a")
				download := func(h http.HandlerFunc) (int, error) {
					var requests atomic.Int32
					s := mustOpen(t, in(serve(t, func(w http.ResponseWriter, r *http.Request) {
						requests.Add(1)
						r.Header.Set("Range", r.Header.Get("Range")+r.Header.Get("X-Ms-Range"))
						h(w, r)
					})), noEnv)
					s.limits.partSize = 2 << 20
					err := transfer.Direct{Store: s}.Download(
						t.Context(), "a", file, transfer.Content{Bytes: store.PartBytes + 1}, nil,
					)

					return int(requests.Load()), err
				}
				_, err := download(atLastRange(http.NotFound))
				wantFailure(t, err, store.ReasonProtocol, "")
				os.Remove(file + c.lose)

				requests, err := download(c.then)
				if c.reason != "" {
					wantFailure(t, err, c.reason, "changed on its way")

					if left, _ := filepath.Glob(file + "*"); len(left) > 0 {
						t.Errorf("left: %v", left)
					}

					return
				}

				must(t, err)

				if got, _ := os.ReadFile(file); requests > c.requests || !bytes.Equal(got, twoVersions()[c.version]) {
					t.Errorf("%d bytes after %d requests; want version %d after at most %d",
						len(got), requests, c.version, c.requests)
				}

				if c.version == 0 {
					if requests, err = download(c.then); requests != 1 || err != nil {
						t.Errorf("the complete file costs %d requests, %v", requests, err)
					}
				}
			})
		}
	})
}

func TestDownload_DoesNotContinueWithoutAVersion(t *testing.T) {
	t.Parallel()
	url := serve(t, func(w http.ResponseWriter, r *http.Request) {
		http.ServeContent(
			&cutOff{ResponseWriter: w, left: 1000}, r, "", time.Now(), bytes.NewReader(make([]byte, 2000)),
		)
	})
	_, err := mustOpen(t, inS3(url), noEnv).Download(t.Context(), "a", io.Discard, nil)
	wantFailure(t, err, store.ReasonOther, "cannot continue it")
}

// This store can neither list nor abort uploads. It takes all parts, and refuses to join them a number of times.
func TestResumeUpload(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		code              string
		refusals, uploads int
		between           func(file string) error
	}{
		"refused for a while": {code: "AccessDenied", refusals: maxRefusals - 1, uploads: 1, between: nil},
		"refused for good":    {code: "AccessDenied", refusals: maxRefusals, uploads: 2, between: nil},
		"upload lost":         {code: "NoSuchUpload", refusals: 1, uploads: 2, between: nil},
		"store full":          {code: "QuotaExceeded", refusals: 1, uploads: 2, between: nil},
		"file changed": {
			code:     "AccessDenied",
			refusals: 1,
			uploads:  2,
			between:  func(file string) error { return os.Chtimes(file, time.Time{}, time.Unix(1, 0)) },
		},
		"no journal possible": {
			code:     "AccessDenied",
			refusals: 1,
			uploads:  2,
			between: func(file string) error {
				os.Remove(file + transfer.JournalSuffix)
				return os.Mkdir(file+transfer.JournalSuffix, 0o700)
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			var uploads, parts, joins atomic.Int32
			mover := transfer.Direct{Store: mustOpen(t, inS3(serve(t, func(w http.ResponseWriter, r *http.Request) {
				body, _ := io.ReadAll(r.Body)
				switch q := r.URL.Query(); {
				case r.Method == http.MethodPut:
					parts.Add(1)
					w.Header().Set("ETag", "of"+q.Get("uploadId"))
				case len(q) == 0 && int(joins.Load()) > c.refusals:
					http.ServeContent(w, r, "", time.Now(), bytes.NewReader(make([]byte, 2500)))
				case len(q) == 0:
					refuse(w, 404, "NoSuchKey", "")
				case r.Method != http.MethodPost:
					refuse(w, 501, "NotImplemented", "")
				case q.Has("uploads"):
					fmt.Fprintf(
						w,
						"<InitiateMultipartUploadResult><UploadId>%d</UploadId></InitiateMultipartUploadResult>",
						uploads.Add(1),
					)
				case strings.Count(string(body), "of"+q.Get("uploadId")) != 3 || int(joins.Add(1)) <= c.refusals:
					refuse(w, map[bool]int{true: 404, false: 403}[c.code == "NoSuchUpload"], c.code, "")
				default:
					fmt.Fprint(w, "<CompleteMultipartUploadResult><Bucket>sql</Bucket></CompleteMultipartUploadResult>")
				}
			})), noEnv)}
			file := filepath.Join(t.TempDir(), "a")
			data := storetest.Bytes(2500)
			must(t, os.WriteFile(file, data, 0o600))

			for range c.refusals {
				if _, err := mover.Upload(t.Context(), file, "a", nil); !strings.Contains(fmt.Sprint(err), c.code) {
					t.Fatal(err)
				}
			}

			if c.between != nil {
				must(t, c.between(file))
			}

			got, err := mover.Upload(t.Context(), file, "a", nil)
			must(t, err)

			if want := fmt.Sprintf("%x", sha256.Sum256(data)); got.SHA256 != want {
				t.Errorf("the SHA-256 is %s, want %s", got.SHA256, want)
			}

			if int(uploads.Load()) != c.uploads {
				t.Errorf("%d uploads, want %d", uploads.Load(), c.uploads)
			}

			if int(parts.Load()) != 3*c.uploads {
				t.Errorf("%d parts, want %d", parts.Load(), 3*c.uploads)
			}
		})
	}
}

func TestAbortUploads_SparesLiveOnes(t *testing.T) {
	t.Parallel()
	daysAgo := func(n int) string { return time.Now().AddDate(0, 0, -n).Format(time.RFC3339) }
	aborted := make(chan string, 4)
	url := serve(t, func(w http.ResponseWriter, r *http.Request) {
		switch id, first := r.URL.Query().Get("uploadId"), r.URL.Query().Get("part-number-marker") == "0"; {
		case r.Method == http.MethodDelete:
			aborted <- id
			w.WriteHeader(http.StatusNoContent)
		case id == "":
			fmt.Fprint(w, "<ListMultipartUploadsResult>")

			for id, age := range map[string]int{"live": 9, "idle": 3, "hidden": 6, "hidden-old": 8} {
				fmt.Fprintf(w, "<Upload><Key>a</Key><UploadId>%s</UploadId><Initiated>%s</Initiated></Upload>", id,
					daysAgo(age))
			}

			fmt.Fprint(w, "</ListMultipartUploadsResult>")
		case strings.HasPrefix(id, "hidden"):
			refuse(w, 403, "AccessDenied", "")
		default:
			fmt.Fprintf(w,
				"<ListPartsResult><IsTruncated>%t</IsTruncated><NextPartNumberMarker>1</NextPartNumberMarker>"+
					"<Part><LastModified>%s</LastModified></Part></ListPartsResult>", first,
				daysAgo(map[bool]int{true: 2}[first || id == "idle"]))
		}
	})

	n, err := mustOpen(t, inS3(url), noEnv).AbortUploads(t.Context(), "", time.Now().AddDate(0, 0, -1))
	var got []string
	for range n {
		got = append(got, <-aborted)
	}

	if slices.Sort(got); err != nil || !slices.Equal(got, []string{"hidden-old", "idle"}) {
		t.Errorf("aborted %q, %v", got, err)
	}
}
