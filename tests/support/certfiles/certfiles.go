// Package certfiles has certificates and private keys that OpenSSL has written, in the formats that people bring.
// make-samples.sh writes them. The keys protect nothing.
package certfiles

import (
	"embed"
	"testing"
)

// Password opens the private keys.
const Password = "right-password"

//go:embed samples
var samples embed.FS

// Read returns a file of the folder samples.
func Read(t testing.TB, name string) []byte {
	t.Helper()

	content, err := samples.ReadFile("samples/" + name)
	if err != nil {
		t.Fatal(err)
	}

	return content
}

// SecretData returns the data of a Secret with the certificate first, second or ca.
func SecretData(t testing.TB, name string) map[string][]byte {
	t.Helper()

	return map[string][]byte{
		"certificate": Read(t, name+".cer"),
		"privateKey":  Read(t, name+".pvk"),
		"password":    []byte(Password + "\n"),
	}
}
