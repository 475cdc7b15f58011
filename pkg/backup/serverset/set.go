// Package serverset is the format of the objects in an archive's folder server/: what a server has
// outside its databases. A set is one JSON document. Its secrets are a second document inside it,
// encrypted with age for the recovery key.
package serverset

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"filippo.io/age"
	"filippo.io/age/armor"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// FormatVersion is the format that this release writes, and the highest that it reads.
const FormatVersion = 1

// Set is the part that can be read without the recovery key.
type Set struct {
	FormatVersion int `json:"formatVersion"`
	// Group is the name of the availability group, or empty for an instance. Replica is the server that was read.
	Group              string     `json:"group,omitempty"`
	Replica            string     `json:"replica"`
	LogIntervalSeconds int32      `json:"logIntervalSeconds,omitempty"`
	Databases          []Database `json:"databases,omitempty"`
	// Logins has the logins and server roles, without password hashes.
	Logins []ag.Login `json:"logins,omitempty"`
	// Objects has, by SID, the name of the SQLServerLogin that declares a login.
	Objects  map[string]string `json:"objects,omitempty"`
	Messages []ag.UserMessage  `json:"messages,omitempty"`
	// ContainedAuthentication is the setting "contained database authentication". Without it, a server refuses to
	// restore a contained database.
	ContainedAuthentication bool `json:"containedAuthentication,omitempty"`
	// Inside is nil unless the group is contained.
	Inside *Inside `json:"inside,omitempty"`
	// Closing is set while the server is closed for a cutover, once its last backups are in the store.
	Closing *Closing `json:"closing,omitempty"`
	// Jobs and Certificates count those in the secrets.
	Jobs         int `json:"jobs,omitempty"`
	Certificates int `json:"certificates,omitempty"`
	// Thumbprints are those of the certificates, in lower case. Release 0.4.0 and earlier ones leave them out.
	Thumbprints []string `json:"thumbprints,omitempty"`
	// Sealed is the [Secrets], encrypted for Recipient, in the text form of age.
	Recipient string `json:"recipient,omitempty"`
	Sealed    string `json:"sealed,omitempty"`
	// SealedPasswords is [Secrets.Passwords]. Each is encrypted on its own, so that a server that has just started can
	// pass on those of the previous set without knowing them.
	SealedPasswords map[string]string `json:"sealedPasswords,omitempty"`
}

// Database is a user database of the server.
type Database struct {
	Name string `json:"name"`
	// Family is empty if the server could not open the database.
	Family string `json:"family,omitempty"`
	// Owner is the SID of a login, in hexadecimal digits.
	Owner   string `json:"owner,omitempty"`
	Grouped bool   `json:"grouped,omitempty"`
	// Trusted is true if it had TRUSTWORTHY or DB_CHAINING on.
	Trusted bool `json:"trusted,omitempty"`
	// Excluded is true if it is meant to have no backups.
	Excluded bool `json:"excluded,omitempty"`
}

// Secrets is the part that needs the recovery key. It is printed as ….
type Secrets struct {
	// Hashes has the password hashes by SID, both in hexadecimal digits.
	Hashes       map[string]string `json:"hashes,omitempty"`
	Jobs         []ag.Job          `json:"jobs,omitempty"`
	Certificates []Certificate     `json:"certificates,omitempty"`
	Inside       InsideSecrets     `json:"inside,omitzero"`
	// Passwords has, by SID, the passwords that the operator has generated for declared logins.
	Passwords map[string]ag.Password `json:"passwords,omitempty"`
}

// Format implements fmt.Formatter.
func (Secrets) Format(f fmt.State, _ rune) { _, _ = io.WriteString(f, "…") }

// Certificate is a certificate of master. The binary members are in hexadecimal digits.
type Certificate struct {
	Name       string `json:"name"`
	Thumbprint string `json:"thumbprint"`
	// Public is the result of CERTENCODED, and Private that of CERTPRIVATEKEY with Password.
	Public   string      `json:"public"`
	Private  string      `json:"private"`
	Password ag.Password `json:"password"`
}

// Encode returns the JSON document that the archive stores for a server's objects. The secrets are encrypted with the
// public recovery key in set.Recipient.
func Encode(set Set, secrets Secrets) ([]byte, error) {
	recipient, err := age.ParseX25519Recipient(set.Recipient)
	if err != nil {
		return nil, errors.New("the backup policy has no valid public recovery key")
	}

	passwords := secrets.Passwords
	secrets.Passwords = nil

	if set.Sealed, err = seal(secrets, recipient); err != nil {
		return nil, err
	}

	sealedPasswords := map[string]string{}
	maps.Copy(sealedPasswords, set.SealedPasswords)

	for sid, password := range passwords {
		if sealedPasswords[sid], err = seal(password, recipient); err != nil {
			return nil, err
		}
	}

	// The readable part gets only counts and thumbprints of the secrets, and no password hashes.
	set.FormatVersion = FormatVersion
	set.SealedPasswords = sealedPasswords
	set.Jobs = len(secrets.Jobs) + len(secrets.Inside.Jobs)
	set.Certificates = len(secrets.Certificates)
	set.Logins = withoutHashes(set.Logins)

	set.Thumbprints = nil
	for _, certificate := range secrets.Certificates {
		set.Thumbprints = append(set.Thumbprints, strings.ToLower(certificate.Thumbprint))
	}

	if set.Inside != nil {
		set.Inside = &Inside{Logins: withoutHashes(set.Inside.Logins), Messages: set.Inside.Messages}
	}

	data, err := json.MarshalIndent(set, "", " ")

	return append(data, '\n'), err
}

// seal returns a value as JSON, encrypted in the text form of age.
func seal[T Secrets | ag.Password](value T, recipient age.Recipient) (string, error) {
	var sealed strings.Builder

	armored := armor.NewWriter(&sealed)
	encrypter, err := age.Encrypt(armored, recipient)
	if err == nil {
		err = errors.Join(json.NewEncoder(encrypter).Encode(value), encrypter.Close(), armored.Close())
	}

	if err != nil {
		return "", fmt.Errorf("encrypt passwords, jobs and certificates: %w", err)
	}

	return sealed.String(), nil
}

func withoutHashes(logins []ag.Login) []ag.Login {
	logins = slices.Clone(logins)
	for i := range logins {
		logins[i].Hash = nil
	}

	return logins
}

// Errors of [Decode] and [Set.Open].
var (
	ErrDamaged     = errors.New("it is damaged")
	ErrNewerFormat = errors.New("a later release of kubectl-mssql has written it")
	ErrWrongKey    = errors.New("it was encrypted for another key")
)

// Decode parses the JSON document of a server set, and ignores members that it does not know. It fails with
// [ErrNewerFormat] or [ErrDamaged].
func Decode(data []byte) (Set, error) {
	var head struct {
		FormatVersion int `json:"formatVersion"`
	}
	var s Set
	switch err := json.Unmarshal(data, &head); {
	case err == nil && head.FormatVersion > FormatVersion:
		return s, fmt.Errorf("%w, in format version %d", ErrNewerFormat, head.FormatVersion)
	case err != nil, head.FormatVersion < 1, json.Unmarshal(data, &s) != nil:
		return Set{}, ErrDamaged
	}

	return s, nil
}

// Key is one or more private recovery keys.
type Key []age.Identity

// Text returns the keys, one on each line. It is a secret.
func (k Key) Text() string {
	var lines []string
	for _, identity := range k {
		if s, ok := identity.(fmt.Stringer); ok {
			lines = append(lines, s.String())
		}
	}

	return strings.Join(lines, "\n")
}

// Opens reports whether one of the keys is the private half of a public key.
func (k Key) Opens(recipient string) bool {
	return slices.ContainsFunc(k, func(identity age.Identity) bool {
		key, ok := identity.(*age.X25519Identity)
		return ok && key.Recipient().String() == recipient
	})
}

// Open decrypts the secrets. It leaves out a password that the key does not open, which was passed on from a set for an
// earlier key.
func (s Set) Open(key Key) (Secrets, error) {
	secrets, err := unseal[Secrets](s.Sealed, key)
	if err != nil || len(s.SealedPasswords) == 0 {
		return secrets, err
	}

	secrets.Passwords = map[string]ag.Password{}
	for sid, sealed := range s.SealedPasswords {
		if password, err := unseal[ag.Password](sealed, key); err == nil {
			secrets.Passwords[sid] = password
		}
	}

	return secrets, nil
}

// unseal is the reverse of seal.
func unseal[T Secrets | ag.Password](sealed string, key Key) (T, error) {
	var value, none T
	r, err := age.Decrypt(armor.NewReader(strings.NewReader(sealed)), key...)
	if _, wrong := errors.AsType[*age.NoIdentityMatchError](err); wrong {
		return none, ErrWrongKey
	}

	var plain bytes.Buffer
	if err == nil {
		_, err = plain.ReadFrom(r)
	}

	if err != nil || json.Unmarshal(plain.Bytes(), &value) != nil {
		return none, ErrDamaged // the decoder's error can quote a secret
	}

	return value, nil
}
