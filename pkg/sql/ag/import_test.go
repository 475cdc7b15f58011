package ag

import (
	"bytes"
	"encoding/pem"
	"slices"
	"testing"
)

func FuzzDER_FindsTheCertificateAmongOtherBlocks(f *testing.F) {
	f.Add([]byte("certificate"), []byte("key"), true, false)
	f.Add([]byte("certificate"), []byte("key"), false, true)
	f.Add([]byte("\n-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n"), []byte{}, false, false)

	f.Fuzz(func(t *testing.T, body, key []byte, marked, keyFirst bool) {
		der := slices.Concat([]byte(derPrefix), body)
		if got := (CertificateTask{Certificate: der}).DER(); !bytes.Equal(got, der) {
			t.Errorf("DER became %q", got)
		}

		text := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
		if keyFirst {
			text = append(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}), text...)
		}

		if marked {
			text = append([]byte("\ufeff"), text...)
		}

		if got := (CertificateTask{Certificate: text}).DER(); !bytes.Equal(got, der) {
			t.Errorf("PEM became %q", got)
		}
	})
}
