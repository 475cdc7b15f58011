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
	// urgentBeforeExpiry is how long before its expiry a certificate no longer waits for replicas that
	// are down or behind.
	urgentBeforeExpiry = 7 * day
)

// Name returns the name of a certificate that a server creates at that time.
func Name(server string, created time.Time) string {
	return fmt.Sprintf("%s%s_%d", Prefix, server, created.Unix())
}

// CreationTime returns the time in the name of an endpoint certificate, which has the form
// kubectl_mssql_SERVER_UNIXTIME. It returns false if the name has another form, or is that of another server.
func CreationTime(name, server string) (time.Time, bool) {
	digits, hasPrefix := strings.CutPrefix(strings.ToLower(name), strings.ToLower(Prefix+server+"_"))

	const decimal, maxBits = 10, 40

	seconds, err := strconv.ParseUint(digits, decimal, maxBits)
	if !hasPrefix || err != nil {
		return time.Time{}, false
	}

	return time.Unix(int64(seconds), 0).UTC(), true //nolint:gosec // 40 bits
}

// IsDue reports whether a certificate of the server must be replaced, on request or because it expires soon. A
// certificate that the operator has not created is never due.
func IsDue(name, server string, expiry time.Time, policy ag.Policy, now time.Time) bool {
	created, isOurs := CreationTime(name, server)
	expiresSoon := !expiry.IsZero() && expiry.Sub(now) < RenewAhead

	// RotateBefore is the time of the newest request for a rotation.
	return isOurs && (created.Before(policy.RotateBefore) || expiresSoon)
}

// StoredCertificate is a certificate with its private key on a server.
type StoredCertificate struct {
	Name   string
	Expiry time.Time
}

// SuccessorName returns the name of a replica's next endpoint certificate. If an earlier attempt has left a newer
// certificate on the server that is still good, that one is reused. Otherwise the name is new, and contains the current
// time.
func SuccessorName(
	replica *ag.Replica,
	storedCertificates []StoredCertificate,
	policy ag.Policy,
	now time.Time,
) string {
	inUseCreated, _ := CreationTime(replica.Local.EndpointCertificate, replica.Name)

	timeInName := now
	for _, certificate := range storedCertificates {
		created, isOurs := CreationTime(certificate.Name, replica.Name)
		if !isOurs {
			continue
		}

		if created.After(inUseCreated) && !IsDue(certificate.Name, replica.Name, certificate.Expiry, policy, now) {
			return certificate.Name
		}

		// Even if the clock is behind, the new name must be later than all others.
		if created.Unix() >= timeInName.Unix() {
			timeInName = created.Add(time.Second)
		}
	}

	// A name from before the request for the rotation would be due again at once.
	if timeInName.Before(policy.RotateBefore) {
		timeInName = policy.RotateBefore
	}

	return Name(replica.Name, timeInName)
}

// IsObsolete reports whether the named certificate can be dropped, because the replica that created it now uses another
// one. A certificate that was created after cutoff is never obsolete: its replica may have been rebuilt since the
// snapshot.
func IsObsolete(name string, snapshot ag.Snapshot, cutoff time.Time) bool {
	for i := range snapshot.Replicas {
		replica := &snapshot.Replicas[i]
		if created, ok := CreationTime(name, replica.Name); ok {
			return !created.After(cutoff) &&
				replica.Local.EndpointCertificate != "" &&
				!strings.EqualFold(name, replica.Local.EndpointCertificate)
		}
	}

	return false
}
