//go:build linux

package volume

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
)

// LoginFileName is the file with the password of the instance manager's login. It is on the same volume as master, so
// the two are restored or moved together.
const LoginFileName = "login.json"

// Login is the content of the file.
type Login struct {
	FormatVersion int    `json:"formatVersion"`
	Password      string `json:"password"`
	// SASecret is the SecretMark of the password of sa that was last applied from its Secret. It detects a changed
	// Secret, and is too short to reveal the password.
	SASecret string `json:"saSecret,omitempty"`
}

// LoginFile stores the Login. It is safe for concurrent use.
type LoginFile struct {
	mu sync.Mutex
	document
	current Login
}

// OpenLogin reads the file. Even with an error, it returns a usable file. That file is empty, so sa recreates the
// login.
func OpenLogin(dir string) (*LoginFile, error) {
	file := &LoginFile{document: document{path: filepath.Join(dir, LoginFileName), write: replacePrivateFile}}
	text, err := os.ReadFile(file.path)
	if errors.Is(err, fs.ErrNotExist) {
		return file, nil
	}

	if err != nil {
		return file, err
	}

	if json.Unmarshal(text, &file.current) != nil { // drop the parse error, which may quote the password
		file.current = Login{}
		return file, fmt.Errorf("%s is damaged", file.path)
	}

	file.text = text

	return file, nil
}

// Get returns the content.
func (f *LoginFile) Get() Login {
	f.mu.Lock()
	defer f.mu.Unlock()

	return f.current
}

// Put replaces the content, and returns when it is on the disk.
func (f *LoginFile) Put(next Login) error {
	f.mu.Lock()
	defer f.mu.Unlock()

	next.FormatVersion = loginFormat
	if err := f.writeJSON(next); err != nil {
		return err
	}

	f.current = next

	return nil
}

// RecordSAPassword records that sa has the password of its Secret, whose [Login.SecretMark] is mark. It
// does nothing if the instance manager's login was recreated since the caller read own, because the mark
// depends on that login's password.
func (f *LoginFile) RecordSAPassword(own Login, mark string) error {
	f.mu.Lock()
	defer f.mu.Unlock()

	if f.current.Password != own.Password {
		return nil
	}

	next := f.current
	next.SASecret = mark
	if err := f.writeJSON(next); err != nil {
		return err
	}

	f.current = next

	return nil
}

// SecretMark returns a short fingerprint of a resource and a password, keyed with the login's own password. Five digits
// of an HMAC are enough to detect another password or resource, and too few to find the password.
func (l Login) SecretMark(resource, password string) string {
	h := hmac.New(sha256.New, []byte(l.Password))
	h.Write([]byte(resource + "\x00" + password))

	return hex.EncodeToString(h.Sum(nil))[:5]
}

// loginFormat is the version of the file's format.
const loginFormat = 1
