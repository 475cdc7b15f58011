package certfile

import (
	"bytes"

	"golang.org/x/crypto/cryptobyte"
	"golang.org/x/crypto/cryptobyte/asn1"
)

// certificatesIn returns the certificates at the start of content. It leaves out what follows them, such as a line
// break or the settings of a TRUSTED CERTIFICATE, because that changes the thumbprint.
func certificatesIn(content []byte) [][]byte {
	var certificates [][]byte

	rest := cryptobyte.String(content)
	for {
		var element cryptobyte.String
		if !rest.ReadASN1Element(&element, asn1.SEQUENCE) || !isCertificate(element) {
			return certificates
		}

		certificates = append(certificates, element)
	}
}

// isCertificate checks only the outline of RFC 5280, section 4.1. crypto/x509 refuses certificates that SQL Server
// may accept, such as those with a negative serial number.
func isCertificate(der cryptobyte.String) bool {
	var certificate, signed cryptobyte.String
	if !der.ReadASN1(&certificate, asn1.SEQUENCE) || !certificate.ReadASN1(&signed, asn1.SEQUENCE) {
		return false
	}

	version := asn1.Tag(0).Constructed().ContextSpecific()
	if !signed.SkipOptionalASN1(version) {
		return false
	}

	// The serial number is followed by algorithm, issuer, validity, subject and public key.
	return skipElements(
		&signed, asn1.INTEGER, asn1.SEQUENCE, asn1.SEQUENCE, asn1.SEQUENCE, asn1.SEQUENCE, asn1.SEQUENCE,
	) &&
		skipElements(&certificate, asn1.SEQUENCE, asn1.BIT_STRING)
}

// isDERKey reports whether content is a private key of PKCS #1 or PKCS #8, encrypted or not.
func isDERKey(content cryptobyte.String) bool {
	var key cryptobyte.String
	if !content.ReadASN1(&key, asn1.SEQUENCE) {
		return false
	}

	return key.PeekASN1Tag(asn1.INTEGER) || skipElements(&key, asn1.SEQUENCE, asn1.OCTET_STRING)
}

// isPFX looks for the version 3 of RFC 7292.
func isPFX(content []byte) bool {
	return sequenceBeginsWith(content, "\x02\x01\x03")
}

// isPKCS7 looks for the identifier of signed data, 1.2.840.113549.1.7.2.
func isPKCS7(content []byte) bool {
	return sequenceBeginsWith(content, "\x06\x09\x2a\x86\x48\x86\xf7\x0d\x01\x07\x02")
}

// sequenceBeginsWith reports whether content is an ASN.1 SEQUENCE with a long or indefinite length whose first bytes
// are first. Indefinite lengths belong to BER, but some programs write them into these containers.
func sequenceBeginsWith(content []byte, first string) bool {
	if len(content) < 2 || content[0] != byte(asn1.SEQUENCE) || content[1] < 0x80 {
		return false
	}

	header := 2 + int(content[1]-0x80)

	return len(content) > header && bytes.HasPrefix(content[header:], []byte(first))
}

// skipElements skips one element for each tag, and reports whether s had them all in that order.
func skipElements(s *cryptobyte.String, tags ...asn1.Tag) bool {
	for _, tag := range tags {
		if !s.SkipASN1(tag) {
			return false
		}
	}

	return true
}
