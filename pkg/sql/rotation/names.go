package rotation

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Prefix begins the names of the operator's endpoint certificates, and of the logins that peers create from them. Every
// release must keep it: servers trust each other by it.
const Prefix = "kubectl_mssql_"

const (
	day = 24 * time.Hour
	// RenewAhead is how long before its expiry a certificate is replaced.
	RenewAhead = 90 * day
	// urgentBeforeExpiry is how long before its expiry a certificate no longer waits for replicas that are down or behind.
	urgentBeforeExpiry = 7 * day
)

// Name returns the name of a certificate that a server creates at that time.
func Name(server string, created time.Time) string {
	return fmt.Sprintf("%s%s_%d", Prefix, server, created.Unix())
}

// Created returns when the server created the certificate of this name. It reports false for any other name.
func Created(name, server string) (time.Time, bool) {
	digits, ok := strings.CutPrefix(strings.ToLower(name), strings.ToLower(Prefix+server+"_"))
	seconds, err := strconv.ParseUint(digits, 10, 40)
	if !ok || err != nil {
		return time.Time{}, false
	}

	return time.Unix(int64(seconds), 0).UTC(), true //nolint:gosec // 40 bits
}

// Due reports whether a certificate of the server must be replaced. One that the operator has not created never is.
func Due(name, server string, expiry time.Time, p ag.Policy, now time.Time) bool {
	created, ours := Created(name, server)
	return ours && (created.Before(p.RotateBefore) || (!expiry.IsZero() && expiry.Sub(now) < RenewAhead))
}

// Stored is a certificate with its private key on a server.
type Stored struct {
	Name   string
	Expiry time.Time
}

// Successor returns the name of the certificate that replaces the one in use. That is one which an earlier attempt has
// left, if it is fit. A new name is later than the request and the present name, even if the clock is behind.
func Successor(r *ag.Replica, stored []Stored, p ag.Policy, now time.Time) string {
	present, _ := Created(r.Local.EndpointCertificate, r.Name)
	at := now
	for _, c := range stored {
		created, ours := Created(c.Name, r.Name)
		if ours && created.After(present) && !Due(c.Name, r.Name, c.Expiry, p, now) {
			return c.Name
		}

		if ours && created.Unix() >= at.Unix() {
			at = created.Add(time.Second)
		}
	}

	if at.Before(p.RotateBefore) {
		at = p.RotateBefore
	}

	return Name(r.Name, at)
}

// Obsolete reports whether a replica created the certificate up to a time, and offers another one now. The time
// protects the certificate of a replica that was rebuilt after the snapshot.
func Obsolete(name string, s ag.Snapshot, upTo time.Time) bool {
	for i := range s.Replicas {
		r := &s.Replicas[i]
		if created, ok := Created(name, r.Name); ok {
			return !created.After(upTo) &&
				r.Local.EndpointCertificate != "" &&
				!strings.EqualFold(name, r.Local.EndpointCertificate)
		}
	}

	return false
}
