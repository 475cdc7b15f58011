package store

import (
	"crypto/x509"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/textfile"
)

// CredentialsFromSecret reads the S3 keys or the Azure SAS token for a location from the data of a Secret. origin names
// the Secret in messages, such as "Secret s3-keys". A failure is an [*Error], and never quotes a value. A caller
// without a Secret uses backup.Credentials{For: location} instead, which selects the cloud identity.
func CredentialsFromSecret(
	location backup.Location,
	origin string,
	data map[string][]byte,
) (backup.Credentials, error) {
	source := secret{origin: origin, data: data}

	credentials := backup.Credentials{Origin: origin, For: location}
	var err error
	if location.Azure != nil {
		credentials.SASToken, err = source.sasToken()
	} else {
		err = source.checkKeys([]string{backup.KeyAccessKeyID, backup.KeySecretAccessKey}, backup.KeySessionToken)
		credentials.AccessKeyID = source.tokenOf(backup.KeyAccessKeyID)
		credentials.SecretAccessKey = source.tokenOf(backup.KeySecretAccessKey)
		credentials.SessionToken = source.tokenOf(backup.KeySessionToken)
	}

	if err != nil {
		return backup.Credentials{}, err
	}

	return credentials, nil
}

// ReadCA returns the certificates in the content of a file or ConfigMap as plain PEM, and refuses content that has
// none. Origin names its source, such as "key ca.crt of ConfigMap s3-ca".
func ReadCA(origin, content string) (string, error) {
	pem, err := textfile.SecretPEM([]byte(content))
	if x509.NewCertPool().AppendCertsFromPEM(pem) {
		return string(pem), nil
	}

	message := origin + " holds no certificate in PEM format"
	if err != nil {
		message += "; it " + err.Error()
	}

	return "", &Error{
		Reason:  ReasonInvalid,
		Message: message,
		Remedy:  "put the certificate of the store's CA there, beginning with -----BEGIN CERTIFICATE-----",
	}
}

// secret is the data of a Kubernetes Secret, with the name that messages use for it.
type secret struct {
	origin string
	data   map[string][]byte
}

// tokenOf returns the decoded value of one key of the Secret. It returns "" if the value cannot be decoded, so the
// caller must validate the keys too.
func (s secret) tokenOf(key string) string {
	token, _ := textfile.SecretToken(s.data[key])

	return token
}

func (s secret) invalidError(format string, args ...any) error {
	return &Error{Reason: ReasonInvalid, Message: fmt.Sprintf(format, args...), Remedy: "correct " + s.origin}
}

// checkKeys refuses keys that are missing, empty or not fit for a request.
func (s secret) checkKeys(required []string, optional ...string) error {
	missing := slices.DeleteFunc(slices.Clone(required), func(key string) bool {
		_, exists := s.data[key]
		return exists
	})
	if len(missing) > 0 {
		return s.invalidError("%s has no key %s (it has %s)",
			s.origin, strings.Join(missing, " and no key "), s.listKeys())
	}

	for _, key := range slices.Concat(required, optional) {
		value, err := textfile.SecretToken(s.data[key])
		switch {
		case err != nil:
			return s.invalidError("%s in %s %v", key, s.origin, err)
		case value == "" && slices.Contains(required, key):
			return s.invalidError("%s in %s is empty", key, s.origin)
		case strings.ContainsFunc(value, func(r rune) bool { return r < ' ' || r > '~' }):
			return s.invalidError("%s in %s has a line break or a character that is not ASCII; "+
				"it must be one line of plain text, "+
				"encoded as base64 only under data", key, s.origin)
		}
	}

	return nil
}

func (s secret) listKeys() string {
	if len(s.data) == 0 {
		return "no keys"
	}

	return humanize.Some(slices.Sorted(maps.Keys(s.data)), 8)
}

// sasToken returns the Secret's SAS token for Azure as a bare query string.
func (s secret) sasToken() (string, error) {
	if err := s.checkKeys([]string{backup.KeySASToken}); err != nil {
		return "", err
	}

	token := s.tokenOf(backup.KeySASToken)
	// The portal offers the token alone, in a URL and in a connection string.
	if _, after, ok := strings.Cut(token, "SharedAccessSignature="); ok {
		token, _, _ = strings.Cut(after, ";")
	}

	token = token[strings.LastIndex(token, "?")+1:]
	query, err := url.ParseQuery(token)
	if err != nil || query.Get("sig") == "" || strings.ContainsAny(token, " #") {
		return "", s.invalidError(
			"%s in %s is not a SAS token, which looks like sv=…&sig=…; an account key is not accepted",
			backup.KeySASToken, s.origin,
		)
	}

	return token, nil
}
