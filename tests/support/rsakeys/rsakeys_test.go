package rsakeys

import (
	"crypto"
	"crypto/rsa"
	"crypto/sha256"
	"testing"
)

func TestNew_GivesKeysThatWorkAndDiffer(t *testing.T) {
	t.Parallel()
	const bits, keys = 2048, 15

	digest := sha256.Sum256([]byte("signed"))
	seen := map[string]bool{}
	for range keys {
		key, err := New(bits)
		if err != nil {
			t.Fatal(err)
		}

		signature, err := rsa.SignPKCS1v15(nil, key, crypto.SHA256, digest[:])
		if err == nil {
			err = rsa.VerifyPKCS1v15(&key.PublicKey, crypto.SHA256, digest[:], signature)
		}

		if err != nil || key.N.BitLen() != bits {
			t.Errorf("a key of %d bits: %v", key.N.BitLen(), err)
		}

		seen[key.N.String()] = true
	}

	if len(seen) != keys {
		t.Errorf("%d of %d keys differ", len(seen), keys)
	}
}
