package store

import (
	"errors"
	"fmt"
)

// Reason is the stable code of a failure. It is fit for the label of a metric.
type Reason string

// The failures that need different remedies.
const (
	ReasonNotFound Reason = "NotFound" // the object does not exist; the bucket does
	ReasonTooLarge Reason = "TooLarge" // the object is above a limit
	ReasonDamaged  Reason = "Damaged"  // the object does not have the size or content that it must have
	ReasonArchived Reason = "Archived" // the object is in a storage class that cannot be read at once
	// a lock, an immutability policy, a lease or a snapshot protects the object
	ReasonLocked      Reason = "Locked"
	ReasonInvalid     Reason = "InvalidStore"  // the location, the Secret or a key is malformed
	ReasonKey         Reason = "KeyRefused"    // the credentials are wrong, expired or missing
	ReasonDenied      Reason = "AccessDenied"  // the credentials lack a right
	ReasonCertificate Reason = "Certificate"   // the store's certificate is not trusted
	ReasonNoBucket    Reason = "NoBucket"      // the bucket or container does not exist
	ReasonRegion      Reason = "WrongRegion"   // the bucket is in another region
	ReasonClock       Reason = "ClockSkew"     // the clocks are too far apart for a signature
	ReasonFull        Reason = "StoreFull"     // the store has no space, or a quota is reached
	ReasonReadOnly    Reason = "StoreReadOnly" // the store takes no writes from any client
	ReasonProtocol    Reason = "WrongProtocol" // http against https, or a server that is no object store
	ReasonDNS         Reason = "UnknownHost"   // the host name does not resolve
	ReasonUnreachable Reason = "Unreachable"   // no connection, or it broke
	ReasonTimeout     Reason = "Timeout"       // no response in time, or a transfer stalled
	ReasonUnavailable Reason = "Unavailable"   // the store responds that it is busy or broken
	ReasonOther       Reason = "StoreError"    // any other failure
)

// ErrNotFound matches, with [errors.Is], the failure for an object that does not exist. A missing bucket
// does not match.
var ErrNotFound = errors.New("the object does not exist")

// Error is a failure that a user can act on. The same cause gives the same text, without request ids and secrets.
type Error struct {
	Reason Reason `json:"reason"`
	// Message is one sentence that names the store.
	Message string `json:"message"`
	// Remedy is one action. It can be empty.
	Remedy string `json:"remedy,omitempty"`
}

// Error returns the message without the remedy.
func (e *Error) Error() string { return e.Message }

// Is makes [ErrNotFound] match.
func (e *Error) Is(target error) bool { return target == ErrNotFound && e.Reason == ReasonNotFound }

// NotFound is the failure for an object that does not exist in the store named host.
func NotFound(host, key string) *Error {
	return &Error{Reason: ReasonNotFound, Message: fmt.Sprintf("%s is missing in %s", key, host)}
}

// Archived is the failure for an object that cannot be read at once.
func Archived(host, key string) *Error {
	return &Error{
		Reason:  ReasonArchived,
		Message: fmt.Sprintf("%s in %s is in an archive tier", key, host),
		Remedy:  "restore the object to a storage class that can be read at once",
	}
}

// TooLarge is the failure of [Store.Get] for an object above the limit.
func TooLarge(host, key string, limit int64) *Error {
	return &Error{Reason: ReasonTooLarge, Message: fmt.Sprintf("%s in %s is larger than %d bytes", key, host, limit)}
}

// ReasonOf returns the reason of the [*Error] in err, [ReasonOther] for any other error, and "" for nil.
func ReasonOf(err error) Reason {
	var e *Error
	switch {
	case err == nil:
		return ""
	case errors.As(err, &e):
		return e.Reason
	}

	return ReasonOther
}

// RemedyOf returns the remedy of the [*Error] in err, or "".
func RemedyOf(err error) string {
	var e *Error
	if errors.As(err, &e) {
		return e.Remedy
	}

	return ""
}
