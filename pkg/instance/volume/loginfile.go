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

// LoginFileName is the file with its password. It lies on the volume of master, which holds the login:
// whoever restores or moves the volume has both.
const LoginFileName = "login.json"

// Login is the content of the file.
type Login struct {
	FormatVersion int    `json:"formatVersion"`
	Password      string `json:"password"`
	// SASecret tells whether the Secret with the password of sa is still the one that was applied last.
	// It is too short to find that password with.
	SASecret string `json:"saSecret,omitempty"`
}

type LoginFile struct {
	mu sync.Mutex
	document
	now Login
}

// OpenLogin reads the file. One that cannot be read is like none: sa makes the login anew.
func OpenLogin(dir string) (*LoginFile, error) {
	f := &LoginFile{document: document{path: filepath.Join(dir, LoginFileName), write: replacePrivate}}
	b, err := os.ReadFile(f.path)
	if errors.Is(err, fs.ErrNotExist) {
		return f, nil
	}
	if err != nil {
		return f, err
	}
	if json.Unmarshal(b, &f.now) != nil { // its text may hold the password: it is in no error
		f.now = Login{}
		return f, fmt.Errorf("%s is damaged", f.path)
	}
	f.text = b
	return f, nil
}

func (f *LoginFile) Get() Login {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.now
}

func (f *LoginFile) Put(next Login) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	next.FormatVersion = loginFormat
	if err := f.save(next); err != nil {
		return err
	}
	f.now = next
	return nil
}

// Applied enters that sa has the password of its Secret, unless the login was made anew meanwhile.
func (f *LoginFile) Applied(own Login, mark string) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.now.Password != own.Password {
		return nil
	}
	next := f.now
	next.SASecret = mark
	if err := f.save(next); err != nil {
		return err
	}
	f.now = next
	return nil
}

// SecretMark is five digits: enough to see that a password has changed, or that the resource is another
// one, and useless to somebody who looks for the password.
func (l Login) SecretMark(resource, password string) string {
	h := hmac.New(sha256.New, []byte(l.Password))
	h.Write([]byte(resource + "\x00" + password))
	return hex.EncodeToString(h.Sum(nil))[:5]
}

// loginFormat is the version of the file's format.
const loginFormat = 1
