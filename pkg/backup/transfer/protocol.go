package transfer

import (
	"errors"
	"io/fs"
	"syscall"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// Parent and child are the same program. They exchange JSON values on the child's standard input and output, so that no
// credential appears in an argument, a variable or a file.

type action string

const (
	actionUpload   action = "upload"
	actionDownload action = "download"
	actionSeal     action = "seal"
	actionCancel   action = "cancel"
)

type request struct {
	ID     uint64  `json:"id"`
	Action action  `json:"action"`
	Target target  `json:"target,omitzero"`
	Key    string  `json:"key,omitempty"`
	File   string  `json:"file,omitempty"`
	Want   Content `json:"want,omitzero"`
	// SealedFile and Recipient belong to actionSeal.
	SealedFile string `json:"sealedFile,omitempty"`
	Recipient  string `json:"recipient,omitempty"`
}

type target struct {
	Location    backup.Location    `json:"location"`
	Credentials backup.Credentials `json:"credentials"`
}

// reply is sent every second while a transfer runs, and once with Finished.
type reply struct {
	ID       uint64      `json:"id"`
	Done     int64       `json:"done"`
	Finished bool        `json:"finished,omitempty"`
	Content  Content     `json:"content,omitzero"`
	Failure  *childError `json:"failure,omitempty"`
}

// childError carries an error to the parent, with the causes that callers test for.
type childError struct {
	Text    string       `json:"text"`
	Store   *store.Error `json:"store,omitempty"`
	NoFile  bool         `json:"noFile,omitempty"`
	NoSpace bool         `json:"noSpace,omitempty"`
}

// toChildError converts an error into a form that can be sent to the parent process as JSON. It keeps the causes that
// callers test for.
func toChildError(err error) *childError {
	if err == nil {
		return nil
	}

	e := &childError{Text: err.Error(), NoFile: errors.Is(err, fs.ErrNotExist), NoSpace: errors.Is(err, syscall.ENOSPC)}
	errors.As(err, &e.Store)

	return e
}

func (e *childError) Error() string { return e.Text }

func (e *childError) Unwrap() error {
	switch {
	case e.Store != nil:
		return e.Store
	case e.NoFile:
		return fs.ErrNotExist
	case e.NoSpace:
		return syscall.ENOSPC
	}

	return nil
}
