package certfile

import (
	"bytes"
	"encoding/base64"
	"encoding/pem"
	"errors"
	"strings"
	"unicode/utf8"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/textfile"
)

// The conversions need OpenSSL 3, where the cipher of PVK is in the legacy provider.
const (
	toPVK = "-outform PVK -pvk-strong -provider legacy -provider default -out tde.pvk"

	convertKey = "openssl rsa -in FILE " + toPVK
	convertPFX = "openssl pkcs12 -legacy -in FILE -passin file:password.txt -nokeys -out tde.cer && " +
		"openssl pkcs12 -legacy -in FILE -passin file:password.txt -nocerts -nodes | " +
		"openssl rsa -passout file:password.txt " + toPVK
	convertBinaryPKCS7 = "openssl pkcs7 -inform DER -in FILE -print_certs -out tde.cer"
	convertTextPKCS7   = "openssl pkcs7 -in FILE -print_certs -out tde.cer"
)

// These errors complete a sentence that begins with the name of the Secret's key.
var (
	errPFX = errors.New("is a PFX file; with its password in password.txt, " +
		"convert it to a certificate and a private key: " + convertPFX)
	errBinaryPKCS7 = errors.New("is a PKCS #7 file (.p7b); convert it: " + convertBinaryPKCS7)
	errTextPKCS7   = errors.New("is a PKCS #7 file (.p7b); convert it: " + convertTextPKCS7)
	errKeyFormat   = errors.New("is a private key in PEM or DER, and SQL Server reads only PVK; " +
		"convert it, and enter the password of the Secret as the new pass phrase: " + convertKey)
	errSavedAsText = errors.New("is a binary file that was saved as text, as PowerShell's > does, and is damaged: " +
		"copy the original file again, with Copy-Item or scp")
	errCutShort = errors.New("is cut short: copy the original file again")

	errKeyAsCertificate = errors.New("is a private key: it takes the .cer file of BACKUP CERTIFICATE")
	errCertificateAsKey = errors.New("is a certificate: it takes the .pvk file of BACKUP CERTIFICATE")
	errNoCertificate    = errors.New("is not a whole certificate in DER or PEM: " +
		"it takes the content of the .cer file of BACKUP CERTIFICATE")
	errNoKey = errors.New("is not a private key in PVK: it takes the content of the .pvk file of BACKUP CERTIFICATE")
)

// file is what was found in one key of the Secret.
type file struct {
	certificates [][]byte
	key          pvk
	// unusable is set for a format that is known, and that SQL Server cannot read.
	unusable error
}

func (f file) whyNoCertificate() error {
	switch {
	case f.key != nil, errors.Is(f.unusable, errKeyFormat):
		return errKeyAsCertificate
	case f.unusable != nil:
		return f.unusable
	}

	return errNoCertificate
}

func (f file) whyNoKey() error {
	switch {
	case f.unusable != nil:
		return f.unusable
	case len(f.certificates) > 0:
		return errCertificateAsKey
	}

	return errNoKey
}

// recognizeFile finds out what a file is from its content, because a Secret keeps no file names.
func recognizeFile(content []byte) file {
	if certificates := certificatesIn(content); len(certificates) > 0 {
		return file{certificates: certificates}
	}

	switch {
	case isPVK(content) && pvk(content).isWhole():
		return file{key: content}
	case isPVK(content):
		return file{unusable: errCutShort}
	case isPFX(content):
		return file{unusable: errPFX}
	case isPKCS7(content):
		return file{unusable: errBinaryPKCS7}
	case isDERKey(content):
		return file{unusable: errKeyFormat}
	case isBinarySavedAsText(content):
		return file{unusable: errSavedAsText}
	}

	return recognizeText(content)
}

const pemBegin = "-----BEGIN "

// recognizeText reads content as PEM or as base64. It returns an empty file if it is neither.
func recognizeText(content []byte) file {
	text, err := textfile.SecretText(content)

	switch {
	case err == nil:
	case bytes.Contains(content, []byte(pemBegin)):
		text = string(content) // PEM is ASCII, whatever the encoding of the remarks around it.
	case bytes.Contains(bytes.ReplaceAll(content, []byte{0}, nil), []byte(pemBegin)):
		return file{unusable: err}
	default:
		return file{}
	}

	if strings.Contains(text, pemBegin) {
		return recognizePEM(text)
	}

	// Base64 is left over when a value was encoded twice, or was put into stringData.
	decoded, err := base64.StdEncoding.DecodeString(strings.Join(strings.Fields(text), ""))
	if err != nil || len(decoded) == 0 {
		return file{}
	}

	return recognizeFile(decoded)
}

func recognizePEM(text string) file {
	var found file

	for block, rest := pem.Decode(withPlainLines(text)); block != nil; block, rest = pem.Decode(rest) {
		found.certificates = append(found.certificates, certificatesIn(block.Bytes)...)

		switch {
		case strings.HasSuffix(block.Type, "PRIVATE KEY"):
			found.unusable = errKeyFormat
		case isPKCS7(block.Bytes):
			found.unusable = errTextPKCS7
		}
	}

	return found
}

// withPlainLines removes indentation, and the byte order marks of files that were joined.
func withPlainLines(text string) []byte {
	isSeparator := func(r rune) bool { return r == '\r' || r == '\n' || r == '\ufeff' }

	var plain []byte
	for line := range strings.FieldsFuncSeq(text, isSeparator) {
		plain = append(plain, strings.TrimSpace(line)+"\n"...)
	}

	return plain
}

// isBinarySavedAsText reports whether a certificate or key was re-encoded as UTF-8 or UTF-16. It looks for the byte 2,
// which every certificate and every PVK file has, and no text.
func isBinarySavedAsText(content []byte) bool {
	if isUTF16 := bytes.HasPrefix(content, []byte{0xff, 0xfe}); isUTF16 {
		return bytes.Contains(content, []byte{2, 0})
	}

	return utf8.Valid(content) && bytes.Contains(content, []byte{2})
}
