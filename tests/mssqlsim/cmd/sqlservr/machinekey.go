package main

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// machineKey is the digest of the volume's machine key, which a start makes if there is none. It is "" if the file
// cannot be read or made.
func machineKey(root string) string {
	path := filepath.Join(root, "secrets", "machine-key")
	key, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		key = make([]byte, 44)
		_, _ = rand.Read(key) // it never fails
		err = os.WriteFile(path, key, 0o660)
	}

	if err != nil || len(key) == 0 {
		return ""
	}

	sum := sha256.Sum256(key)

	return hex.EncodeToString(sum[:8])
}
