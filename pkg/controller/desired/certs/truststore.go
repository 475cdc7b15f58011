package certs

import (
	"bytes"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"slices"

	"software.sslmate.com/src/go-pkcs12"
)

// TrustStore returns a PKCS #12 trust store for Java with the certificates of a bundle. It has no password, because it
// holds no secret. The same certificates always give the same bytes.
func TrustStore(bundle []byte) ([]byte, error) {
	all, err := ParseBundle(bundle)
	if err != nil {
		return nil, err
	}

	entries := make([]pkcs12.TrustStoreEntry, len(all))
	for i, c := range all {
		// Java needs a unique alias for each entry, and two authorities of one group have the same subject.
		entries[i] = pkcs12.TrustStoreEntry{Cert: c, FriendlyName: fmt.Sprintf("ca-%x", c.SerialNumber)}
	}

	store, err := pkcs12.Passwordless.EncodeTrustStoreEntries(entries, "")
	if err != nil {
		return nil, fmt.Errorf("write the trust store: %w", err)
	}

	return store, nil
}

// ParseBundle parses all certificates of a PEM text, in order.
func ParseBundle(text []byte) ([]*x509.Certificate, error) {
	var all []*x509.Certificate
	for rest := bytes.TrimSpace(text); len(rest) > 0; rest = bytes.TrimSpace(rest) {
		block, after := pem.Decode(rest)
		if block == nil {
			return nil, fmt.Errorf("certificate %d is not PEM", len(all)+1)
		}

		rest = after

		if block.Type != "CERTIFICATE" {
			continue
		}

		c, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			return nil, fmt.Errorf("read certificate %d: %w", len(all)+1, err)
		}

		all = append(all, c)
	}

	return all, nil
}

// Without returns, as PEM, the certificates of bundle that are not in excluded. It leaves out duplicates. A bundle that
// cannot be parsed counts as empty.
func Without(bundle, excluded []byte) []byte {
	all, _ := ParseBundle(bundle)

	skip, _ := ParseBundle(excluded)
	var rest []byte
	for _, c := range all {
		if !slices.ContainsFunc(skip, c.Equal) {
			skip = append(skip, c)
			rest = append(rest, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.Raw})...)
		}
	}

	return rest
}
