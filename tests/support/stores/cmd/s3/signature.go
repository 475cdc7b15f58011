package main

import (
	"crypto/hmac"
	"crypto/sha256"
	"fmt"
	"net/http"
	"regexp"
	"strings"

	"github.com/minio/minio-go/v7/pkg/s3utils"
)

var authorization = regexp.MustCompile(
	`^AWS4-HMAC-SHA256 Credential=([^/]+)/([^,]+), ?SignedHeaders=([^,]+), ?Signature=(\w+)$`,
)

// requireSignature checks signature version 4, which gofakes3 does not, so that a wrong key fails as it
// does at a real store.
func requireSignature(keyID, secret string, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var code string
		switch m := authorization.FindStringSubmatch(r.Header.Get("Authorization")); {
		case m == nil:
			code = "AccessDenied"
		case m[1] != keyID:
			code = "InvalidAccessKeyId"
		case !hmac.Equal([]byte(m[4]), signature(r, secret, m[2], m[3])):
			code = "SignatureDoesNotMatch"
		default:
			next.ServeHTTP(w, r)
			return
		}

		w.Header().Set("Content-Type", "application/xml")
		w.WriteHeader(http.StatusForbidden)
		fmt.Fprintf(w, "<Error><Code>%s</Code></Error>", code)
	})
}

func signature(r *http.Request, secret, scope, signed string) []byte {
	lines := []string{r.Method, s3utils.EncodePath(r.URL.Path), strings.ReplaceAll(r.URL.Query().Encode(), "+", "%20")}
	for name := range strings.SplitSeq(signed, ";") {
		value := strings.Join(r.Header.Values(name), ",")
		if name == "host" {
			value = r.Host
		}

		lines = append(lines, name+":"+strings.Join(strings.Fields(value), " "))
	}

	request := strings.Join(append(lines, "", signed, r.Header.Get("X-Amz-Content-Sha256")), "\n")

	text := fmt.Sprintf(
		"AWS4-HMAC-SHA256\n%s\n%s\n%x", r.Header.Get("X-Amz-Date"), scope, sha256.Sum256([]byte(request)),
	)
	key := []byte("AWS4" + secret)
	for _, step := range append(strings.Split(scope, "/"), text) {
		mac := hmac.New(sha256.New, key)
		mac.Write([]byte(step))
		key = mac.Sum(nil)
	}

	return fmt.Appendf(nil, "%x", key)
}
