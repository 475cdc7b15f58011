package cloud

import (
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// maxSkew is how far S3 and Azure let the time of a signature differ from their own.
const maxSkew = 15 * time.Minute

// errorCodesByReason has the error codes of S3, of compatible stores and of Azure that need a remedy of their own.
var errorCodesByReason = map[store.Reason][]string{
	store.ReasonNotFound: {"NoSuchKey", "BlobNotFound"},
	store.ReasonNoBucket: {"NoSuchBucket", "ContainerNotFound", "ContainerBeingDeleted"},
	store.ReasonClock:    {"RequestTimeTooSkewed"},
	store.ReasonRegion: {
		"PermanentRedirect", "InvalidRegion", "InvalidRegionName", "IllegalLocationConstraintException",
	},
	store.ReasonKey: {
		"InvalidAccessKeyId", "SignatureDoesNotMatch", "ExpiredToken", "InvalidToken", "TokenRefreshRequired",
		"InvalidSecurity",
		"AuthenticationFailed", "AuthorizationFailure", "InvalidAuthenticationInfo", "NoAuthenticationInformation",
	},
	store.ReasonFull: {
		"QuotaExceeded", "XMinioStorageFull", "XMinioAdminBucketQuotaExceeded", "InsufficientCapacity",
		"InsufficientStorage",
		"storage_cap_exceeded",
	},
	store.ReasonReadOnly: {"AccountIsDisabled", "AllAccessDisabled"},
	store.ReasonLocked: {
		"ObjectLocked", "ObjectLockedByBucketPolicy", "RetentionPolicyNotMet", "BlobImmutableDueToPolicy",
		"BlobImmutableDueToLegalHold",
		"SnapshotsPresent", "LeaseIdMissing",
	},
	store.ReasonArchived: {"InvalidObjectState", "BlobArchived", "BlobBeingRehydrated"},
	store.ReasonTooLarge: {"EntityTooLarge", "RequestBodyTooLarge"},
	store.ReasonDamaged:  {"BadDigest", "Md5Mismatch"},
	// RequestTimeout has status 400.
	store.ReasonUnavailable: {"InternalError", "SlowDown", "RequestTimeout"},
}

var (
	tlsRequiredText = regexp.MustCompile(
		`(?i)HTTP request (to an HTTPS server|was sent to HTTPS port)|plain HTTP to an SSL`,
	)
	safeToQuote = regexp.MustCompile(`^[A-Za-z0-9_.-]{1,64}$`)
)

func (a *errorResponse) messageContainsAny(words ...string) bool {
	return slices.ContainsFunc(words, func(w string) bool { return strings.Contains(strings.ToLower(a.Message), w) })
}

// isFromKMS reports whether the refusal is that of the key with which AWS or Google Cloud encrypts the bucket.
func (a *errorResponse) isFromKMS() bool {
	return (strings.HasPrefix(a.Code, "KMS.") && !strings.Contains(a.Code, "Throttling")) ||
		strings.HasPrefix(a.Code, "CloudKms") ||
		(a.status == http.StatusForbidden && a.messageContainsAny("kms:"))
}

// statusAndCode is the status and the code. The store's message is left out: it can hold a request id or a signature.
func (a *errorResponse) statusAndCode() string {
	if safeToQuote.MatchString(a.Code) {
		return fmt.Sprintf("%d %s", a.status, a.Code)
	}

	return fmt.Sprint(a.status)
}

func (p storeInfo) classifyRefusal(op operation, a *errorResponse) store.Reason {
	forbidden := a.status == http.StatusForbidden || a.status == http.StatusUnauthorized
	changes := op.permission == permissionWrite || op.permission == permissionDelete

	switch {
	case tlsRequiredText.MatchString(a.text), a.Code == "AccountRequiresHttps":
		return store.ReasonProtocol
	case forbidden && p.location.S3 != nil && a.Code != "InvalidAccessKeyId" && a.clockAhead.Abs() > maxSkew:
		return store.ReasonClock
	case forbidden && p.whyNotValidSAS(a.date) != "":
		return store.ReasonKey
	case a.Code == "AuthorizationHeaderMalformed" && (a.Region != "" || a.messageContainsAny("region", "scope")):
		return store.ReasonRegion
	}

	for reason, known := range errorCodesByReason {
		if slices.Contains(known, a.Code) {
			return reason
		}
	}

	switch {
	case changes && a.messageContainsAny("object lock", "worm protected"):
		return store.ReasonLocked
	case a.status == http.StatusInsufficientStorage,
		changes && a.messageContainsAny("quota", "no space", "cap exceeded"):
		return store.ReasonFull
	case changes && a.messageContainsAny("read-only", "read only", "readonly"):
		return store.ReasonReadOnly
	case a.status >= 500 && a.status != http.StatusNotImplemented, a.status == http.StatusTooManyRequests:
		return store.ReasonUnavailable
	case a.status == http.StatusRequestEntityTooLarge:
		return store.ReasonTooLarge
	case a.status == http.StatusPreconditionFailed:
		return store.ReasonDamaged
	case forbidden, a.isFromKMS():
		return store.ReasonDenied
	case a.status < 400 && a.Region != "":
		return store.ReasonRegion
	case a.Code == "":
		return store.ReasonProtocol
	}

	return store.ReasonOther
}

// explainRefusal explains the answer of a store.
func (p storeInfo) explainRefusal(op operation, a *errorResponse) *store.Error {
	host := p.hostName()
	bucket := p.describeBucket()
	switch r := p.classifyRefusal(op, a); r {
	case store.ReasonNotFound:
		if op.permission != permissionList {
			return store.NotFound(host, op.key)
		}
	case store.ReasonNoBucket:
		return newStoreError(r, "create it, or correct "+p.textForKind("store.s3.bucket", "store.azure.containerURL"),
			"%s has no %s", host, bucket)
	case store.ReasonKey:
		return p.explainRefusedKey(a)
	case store.ReasonDenied:
		return newStoreError(r, p.remedyForDenied(op.permission, a), "%s does not allow %s to %s %s (%s)",
			host, p.describeCaller(), op.verb, bucket, a.statusAndCode())
	case store.ReasonClock:
		return newStoreError(r, "synchronize the clocks of the node and of the store",
			"the clock of this machine %s that of %s", describeSkew(a), host)
	case store.ReasonRegion:
		if safeToQuote.MatchString(a.Region) {
			return newStoreError(r, "set store.s3.region to "+a.Region,
				"%s in %s is in the region %s", bucket, host, a.Region)
		}

		return newStoreError(r, "set store.s3.region to the region of the bucket",
			"%s refuses the region for %s (%s)", host, bucket, a.statusAndCode())
	case store.ReasonFull:
		return newStoreError(r, "add space or raise the quota, or lower backup.retentionDays",
			"%s has no space left for %s (%s)", host, bucket, a.statusAndCode())
	case store.ReasonReadOnly:
		return newStoreError(r, "make it writable, and check its quota",
			"%s in %s is read-only or disabled (%s)", bucket, host, a.statusAndCode())
	case store.ReasonLocked:
		if a.Code == "SnapshotsPresent" || a.Code == "LeaseIdMissing" {
			return newStoreError(r, "delete the snapshots of the blob, or break its lease",
				"%s in %s has snapshots or a lease (%s)", op.key, host, a.statusAndCode())
		}

		return newStoreError(r, "keep backup.retentionDays above the period of the lock",
			"%s in %s is protected by a lock", op.key, host)
	case store.ReasonArchived:
		return store.Archived(host, op.key)
	case store.ReasonTooLarge:
		return newStoreError(r, "raise the size limit of the store or of the proxy before it",
			"%s refuses the size of an upload (%s)", host, a.statusAndCode())
	case store.ReasonDamaged:
		return newStoreError(r, "try again; if it repeats, check the store and the network",
			"%s changed on its way to or from %s (%s)", op.key, host, a.statusAndCode())
	case store.ReasonUnavailable:
		if op.permission == permissionWrite && a.Code == "InternalError" {
			// SeaweedFS says no more than this when it is full or read-only.
			return newStoreError(r,
				"check the free space of the store, the quota of the bucket, and that it is not read-only",
				"%s fails to write to %s (%s)", host, bucket, a.statusAndCode())
		}

		return newStoreError(r, "check the health of the store",
			"%s is failing or overloaded (%s)", host, a.statusAndCode())
	case store.ReasonProtocol:
		if tlsRequiredText.MatchString(a.text) || a.Code != "" {
			return newStoreError(r, "write "+p.addressField()+" with https://", "%s requires TLS", host)
		}

		return newStoreError(r, "check the host and the port in "+p.addressField(),
			"%s does not answer like %s (%s)",
			host, p.textForKind("an S3 store", "Azure Blob Storage"), a.statusAndCode())
	default:
		if a.Code == "NoSuchUpload" || a.Code == "InvalidPart" || a.Code == "InvalidBlockList" {
			return newStoreError(r,
				"wait for the upload to start again; if this repeats, check what discards unfinished uploads in "+
					bucket,
				"%s no longer has the uploaded parts of %s (%s)", host, op.key, a.statusAndCode())
		}
	}

	return newStoreError(store.ReasonOther, "look for this code in the store's documentation and log",
		"%s refuses to %s %s (%s)", host, op.verb, bucket, a.statusAndCode())
}

func (p storeInfo) explainRefusedKey(a *errorResponse) *store.Error {
	remedy := "correct " + p.credentialsOrigin()
	switch {
	case !p.hasKeys():
		remedy = "check the cloud identity of the pod's ServiceAccount"
	case p.whyNotValidSAS(a.date) != "":
		return newStoreError(store.ReasonKey, "put a new SAS token in "+p.credentialsOrigin(),
			"%s %s", p.describeCaller(), p.whyNotValidSAS(a.date))
	case a.Code == "InvalidAccessKeyId":
		remedy = "correct AWS_ACCESS_KEY_ID in " + p.credentialsOrigin()
	case a.Code == "SignatureDoesNotMatch":
		remedy = "correct AWS_SECRET_ACCESS_KEY in " + p.credentialsOrigin()
	}

	if a.Code == "AuthorizationFailure" {
		remedy += ", or allow the cluster in the network rules of the storage account"
	}

	return newStoreError(
		store.ReasonKey, remedy, "%s refuses %s (%s)", p.hostName(), p.describeCaller(), a.statusAndCode(),
	)
}

func (p storeInfo) remedyForDenied(r permission, a *errorResponse) string {
	switch {
	case a.isFromKMS():
		return "enable the KMS key of the bucket, and allow its use; on AWS, grant kms:GenerateDataKey and " +
			"kms:Decrypt on it to " + p.describeCaller()
	case p.location.S3 != nil:
		return "grant " + r.s3 + " to " + p.describeCaller()
	case a.Code == "AuthorizationSourceIPMismatch":
		return "put a SAS token that allows the addresses of the cluster in " + p.credentialsOrigin()
	case p.hasKeys():
		return "put a SAS token for the container with the permissions r, w, d and l in " + p.credentialsOrigin() +
			"; this request needs " + r.sas
	}

	return "give the identity the role Storage Blob Data Contributor on the container"
}

// whyNotValidSAS says why the SAS token is not valid at the store's time, or returns "".
func (p storeInfo) whyNotValidSAS(now time.Time) string {
	q, _ := url.ParseQuery(p.credentials.SASToken) // a malformed token has no period
	for _, layout := range []string{time.RFC3339, "2006-01-02T15:04Z07:00", time.DateOnly} {
		if end, err := time.Parse(layout, q.Get("se")); err == nil && now.After(end) {
			return "expired at " + humanize.RFC3339(end)
		}

		if start, err := time.Parse(layout, q.Get("st")); err == nil && !now.IsZero() && now.Before(start) {
			return "is not valid before " + humanize.RFC3339(start)
		}
	}

	return ""
}

// describeSkew is in whole minutes, so that the sentence stays the same.
func describeSkew(a *errorResponse) string {
	off := a.clockAhead.Abs().Round(time.Minute)
	switch {
	case off == 0:
		return "differs too much from"
	case a.clockAhead > 0:
		return fmt.Sprintf("is %s behind", humanize.Age(off))
	}

	return fmt.Sprintf("is %s ahead of", humanize.Age(off))
}
