package store

import (
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/textfile"
)

var (
	inS3    = backup.Location{S3: &backup.S3{Bucket: "sql"}}
	inAzure = backup.Location{Azure: &backup.Azure{ContainerURL: "https://account.example/sql"}}
)

func data(pairs ...string) map[string][]byte {
	m := map[string][]byte{}
	for i := 0; i < len(pairs); i += 2 {
		m[pairs[i]] = []byte(pairs[i+1])
	}

	return m
}

func TestCredentialsFromSecret_RemovesWhatPastingAdds(t *testing.T) {
	for _, pasted := range []string{
		"a/b+c=", "a/b+c=\n", "\ufeffa/b+c=\r\n", ` "a/b+c=" `, "'a/b+c=\n'", "“a/b+c=”\u00a0",
	} {
		c, err := CredentialsFromSecret(inS3, "Secret s",
			data(backup.KeyAccessKeyID, pasted, backup.KeySecretAccessKey, pasted, backup.KeySessionToken, pasted))
		want := backup.Credentials{
			AccessKeyID:     "a/b+c=",
			SecretAccessKey: "a/b+c=",
			SessionToken:    "a/b+c=",
			Origin:          "Secret s",
			For:             inS3,
		}
		if err != nil || c != want {
			t.Errorf("%q gives %q, %v", pasted, c.SecretAccessKey, err)
		}
	}

	const token = "sv=2024&sig=a%2Fb%3D"
	for _, before := range []string{
		"", "?", "https://account.example/sql?", "BlobEndpoint=https://account.example/;SharedAccessSignature=",
	} {
		c, err := CredentialsFromSecret(inAzure, "Secret s", data(backup.KeySASToken, `"`+before+token+"\"\n"))
		if err != nil || c.SASToken != token {
			t.Errorf("%q gives %q, %v", before, c.SASToken, err)
		}
	}
}

func TestCredentialsFromSecret_SaysWhatIsWrong(t *testing.T) {
	for _, c := range []struct {
		location backup.Location
		data     map[string][]byte
		want     string
	}{
		{
			location: inS3,
			data:     data("secretKey", "hunter2", "accessKey", "hunter2"),
			want: "Secret s has no key AWS_ACCESS_KEY_ID and no key AWS_SECRET_ACCESS_KEY (it has " +
				"accessKey, secretKey)",
		},
		{
			location: inS3,
			data:     data(backup.KeyAccessKeyID, "hunter2", backup.KeySecretAccessKey, `""`),
			want:     "AWS_SECRET_ACCESS_KEY in Secret s is empty",
		},
		{
			location: inS3,
			data:     data(backup.KeyAccessKeyID, "hunter2\nhunter2", backup.KeySecretAccessKey, "x"),
			want:     "AWS_ACCESS_KEY_ID in Secret s has a line break",
		},
		{location: inAzure, data: nil, want: "Secret s has no key AZURE_STORAGE_SAS_TOKEN (it has no keys)"},
		{
			location: inAzure,
			data:     data(backup.KeySASToken, "hunter2=="),
			want:     "AZURE_STORAGE_SAS_TOKEN in Secret s is not a SAS token",
		},
	} {
		_, err := CredentialsFromSecret(c.location, "Secret s", c.data)
		if err == nil {
			t.Fatalf("got no error, want %s", c.want)
		}

		if !strings.HasPrefix(err.Error(), c.want) {
			t.Errorf("got %v, want %s", err, c.want)
		}

		if strings.Contains(err.Error(), "hunter2") {
			t.Errorf("the error quotes the secret: %v", err)
		}

		if RemedyOf(err) != "correct Secret s" {
			t.Errorf("%v has the wrong remedy %q", err, RemedyOf(err))
		}
	}
}

// An accepted value is fit for a request, and is accepted unchanged. A refusal does not depend on the value's text.
func FuzzCredentialsFromSecret(f *testing.F) {
	for _, seed := range []string{
		"key\n", `"'"`, "\ufeff?sig=a", "https://a/b?sig=a#b", "SharedAccessSignature=?sig=a;b", "\xff",
	} {
		f.Add(seed)
	}

	f.Fuzz(func(t *testing.T, value string) {
		for _, l := range []backup.Location{inS3, inAzure} {
			read := func(v string) (string, error) {
				c, err := CredentialsFromSecret(l, "Secret s",
					data(backup.KeyAccessKeyID, "id", backup.KeySecretAccessKey, v, backup.KeySASToken, v))

				return c.SecretAccessKey + c.SASToken, err
			}
			got, err := read(value)
			if err != nil {
				sameRefusal := func(sample string) bool {
					_, other := read(sample)
					return other != nil && other.Error() == err.Error()
				}
				if !slices.ContainsFunc([]string{"", "a\x00b", "a\nb", "\xff", "a"}, sameRefusal) {
					t.Fatalf("%q is refused with %v", value, err)
				}

				continue
			}

			decoded, _ := textfile.SecretText([]byte(value))
			if got == "" || !strings.Contains(decoded, got) || strings.ContainsAny(got, "\r\n\x00") {
				t.Fatalf("%q gives %q", value, got)
			}

			if again, _ := read(got); l == inS3 && again != got {
				t.Fatalf("%q gives %q, and that %q", value, got, again)
			}

			if l != inAzure {
				continue
			}

			u, err := url.Parse("https://a/b?" + got)
			if err != nil {
				t.Fatalf("%q gives %q, which is no query: %v", value, got, err)
			}

			if u.RawQuery != got {
				t.Fatalf("%q gives %q, of which only %q is the query", value, got, u.RawQuery)
			}

			if u.Query().Get("sig") == "" {
				t.Fatalf("%q gives %q, which has no signature", value, got)
			}
		}
	})
}

func TestCleanPrefix(t *testing.T) {
	for prefix, want := range map[string]string{
		"":       "",
		"/":      "",
		"prod":   "prod/",
		"/prod/": "prod/",
		"a//b":   "a/b/",
		"a..b":   "a..b/",
	} {
		if got, err := CleanPrefix(prefix); got != want || err != nil {
			t.Errorf("%q gives %q, %v", prefix, got, err)
		}
	}

	for _, prefix := range []string{"..", "a/../b", "./a"} {
		if _, err := CleanPrefix(prefix); ReasonOf(err) != ReasonInvalid {
			t.Errorf("%q: %v", prefix, err)
		}
	}
}
