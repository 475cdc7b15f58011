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
		"BlobImmutableDueToLegalHold", "ObjectUnderActiveHold",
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

func (r *errorResponse) messageContainsAny(words ...string) bool {
	return slices.ContainsFunc(words, func(w string) bool { return strings.Contains(strings.ToLower(r.Message), w) })
}

// isFromKMS reports whether the refusal is about the key with which AWS or Google Cloud encrypts the bucket.
func (r *errorResponse) isFromKMS() bool {
	hasAWSCode := strings.HasPrefix(r.Code, "KMS.") && !strings.Contains(r.Code, "Throttling")
	hasGoogleCode := strings.HasPrefix(r.Code, "CloudKms")
	lacksKMSPermission := r.status == http.StatusForbidden && r.messageContainsAny("kms:")

	return hasAWSCode || hasGoogleCode || lacksKMSPermission
}

// statusAndCode returns the HTTP status and the error code, for a message. It leaves out the store's own message, which
// can hold a request ID or a signature.
func (r *errorResponse) statusAndCode() string {
	if safeToQuote.MatchString(r.Code) {
		return fmt.Sprintf("%d %s", r.status, r.Code)
	}

	return fmt.Sprint(r.status)
}

// classifyRefusal returns the reason why the store has refused an operation.
func (s storeInfo) classifyRefusal(op operation, response *errorResponse) store.Reason {
	forbidden := response.status == http.StatusForbidden || response.status == http.StatusUnauthorized
	isWriteOrDelete := op.permission == permissionWrite || op.permission == permissionDelete

	// With a clock that is far off, S3 refuses every signature. An unknown key ID is wrong whatever the clock says.
	isClockTooFarOff := s.location.S3 != nil &&
		response.Code != "InvalidAccessKeyId" &&
		response.storeClockAhead.Abs() > maxSkew

	// These causes come first, because the error code alone would point to another remedy.
	switch {
	case tlsRequiredText.MatchString(response.text), response.Code == "AccountRequiresHttps":
		return store.ReasonProtocol
	case forbidden && isClockTooFarOff:
		return store.ReasonClock
	case forbidden && s.whyNotValidSAS(response.date) != "":
		return store.ReasonKey
	case response.Code == "AuthorizationHeaderMalformed" &&
		(response.Region != "" || response.messageContainsAny("region", "scope")):
		return store.ReasonRegion
	}

	for reason, known := range errorCodesByReason {
		if slices.Contains(known, response.Code) {
			return reason
		}
	}

	// The code is unknown, so the message and the HTTP status decide.
	switch {
	case isWriteOrDelete && response.messageContainsAny("object lock", "worm protected"):
		return store.ReasonLocked
	case response.status == http.StatusInsufficientStorage,
		isWriteOrDelete && response.messageContainsAny("quota", "no space", "cap exceeded"):
		return store.ReasonFull
	case isWriteOrDelete && response.messageContainsAny("read-only", "read only", "readonly"):
		return store.ReasonReadOnly
	case response.status >= 500 && response.status != http.StatusNotImplemented,
		response.status == http.StatusTooManyRequests:
		return store.ReasonUnavailable
	case response.status == http.StatusRequestEntityTooLarge:
		return store.ReasonTooLarge
	case response.status == http.StatusPreconditionFailed:
		return store.ReasonDamaged
	case forbidden, response.isFromKMS():
		return store.ReasonDenied
	case response.status < 400 && response.Region != "":
		return store.ReasonRegion
	case response.Code == "":
		return store.ReasonProtocol
	}

	return store.ReasonOther
}

// explainRefusal turns the error response of a store into a message with a remedy.
func (s storeInfo) explainRefusal(op operation, response *errorResponse) *store.Error {
	host := s.hostName()
	bucket := s.describeBucket()
	switch reason := s.classifyRefusal(op, response); reason {
	case store.ReasonNotFound:
		if op.permission != permissionList {
			return store.NotFound(host, op.key)
		}
	case store.ReasonNoBucket:
		return newStoreError(reason,
			"create it, or correct "+s.textForKind("store.s3.bucket", "store.azure.containerURL"),
			"%s has no %s", host, bucket)
	case store.ReasonKey:
		return s.explainRefusedKey(response)
	case store.ReasonDenied:
		return newStoreError(reason, s.remedyForDenied(op.permission, response), "%s does not allow %s to %s %s (%s)",
			host, s.describeCaller(), op.verb, bucket, response.statusAndCode())
	case store.ReasonClock:
		return newStoreError(reason, "synchronize the clocks of "+s.describeMachine()+" and of the store",
			"the clock of %s %s that of %s", s.describeMachine(), describeSkew(response), host)
	case store.ReasonRegion:
		if safeToQuote.MatchString(response.Region) {
			return newStoreError(reason, "set store.s3.region to "+response.Region,
				"%s in %s is in the region %s", bucket, host, response.Region)
		}

		return newStoreError(reason, "set store.s3.region to the region of the bucket",
			"%s refuses the region for %s (%s)", host, bucket, response.statusAndCode())
	case store.ReasonFull:
		return newStoreError(reason, "add space or raise the quota, or lower backup.retentionDays",
			"%s has no space left for %s (%s)", host, bucket, response.statusAndCode())
	case store.ReasonReadOnly:
		return newStoreError(reason, "make it writable, and check its quota",
			"%s in %s is read-only or disabled (%s)", bucket, host, response.statusAndCode())
	case store.ReasonLocked:
		if response.Code == "SnapshotsPresent" || response.Code == "LeaseIdMissing" {
			return newStoreError(reason, "delete the snapshots of the blob, or break its lease",
				"%s in %s has snapshots or a lease (%s)", op.key, host, response.statusAndCode())
		}

		return newStoreError(reason, "keep backup.retentionDays above the period of the lock",
			"%s in %s is protected by a lock", op.key, host)
	case store.ReasonArchived:
		return store.Archived(host, op.key)
	case store.ReasonTooLarge:
		return newStoreError(reason, "raise the size limit of the store or of the proxy before it",
			"%s refuses the size of an upload (%s)", host, response.statusAndCode())
	case store.ReasonDamaged:
		return newStoreError(reason, "try again; if it repeats, check the store and the network",
			"%s changed on its way to or from %s (%s)", op.key, host, response.statusAndCode())
	case store.ReasonUnavailable:
		if op.permission == permissionWrite && response.Code == "InternalError" {
			// SeaweedFS says no more than this when it is full or read-only.
			return newStoreError(reason,
				"check the free space of the store, the quota of the bucket, and that it is not read-only",
				"%s fails to write to %s (%s)", host, bucket, response.statusAndCode())
		}

		return newStoreError(reason, "check the health of the store",
			"%s is failing or overloaded (%s)", host, response.statusAndCode())
	case store.ReasonProtocol:
		if tlsRequiredText.MatchString(response.text) || response.Code != "" {
			return newStoreError(reason, "write "+s.addressField()+" with https://", "%s requires TLS", host)
		}

		return newStoreError(reason, "check the host and the port in "+s.addressField(),
			"%s does not answer like %s (%s)",
			host, s.textForKind("an S3 store", "Azure Blob Storage"), response.statusAndCode())
	default:
		if response.Code == "NoSuchUpload" || response.Code == "InvalidPart" || response.Code == "InvalidBlockList" {
			return newStoreError(reason,
				"wait for the upload to start again; if this repeats, check what discards unfinished uploads in "+
					bucket,
				"%s no longer has the uploaded parts of %s (%s)", host, op.key, response.statusAndCode())
		}
	}

	return newStoreError(store.ReasonOther, "look for this code in the store's documentation and log",
		"%s refuses to %s %s (%s)", host, op.verb, bucket, response.statusAndCode())
}

// explainRefusedKey explains why the store has refused the credentials, and which of them to correct.
func (s storeInfo) explainRefusedKey(response *errorResponse) *store.Error {
	remedy := "correct " + s.credentialsOrigin()
	switch {
	case !s.hasKeys():
		remedy = "check the cloud identity of the pod's ServiceAccount"
	case s.whyNotValidSAS(response.date) != "":
		return newStoreError(store.ReasonKey, "put a new SAS token in "+s.credentialsOrigin(),
			"%s %s", s.describeCaller(), s.whyNotValidSAS(response.date))
	case response.Code == "InvalidAccessKeyId":
		remedy = "correct AWS_ACCESS_KEY_ID in " + s.credentialsOrigin()
	case response.Code == "SignatureDoesNotMatch":
		remedy = "correct AWS_SECRET_ACCESS_KEY in " + s.credentialsOrigin()
	}

	if response.Code == "AuthorizationFailure" {
		remedy += ", or allow the cluster in the network rules of the storage account"
	}

	return newStoreError(
		store.ReasonKey, remedy, "%s refuses %s (%s)", s.hostName(), s.describeCaller(), response.statusAndCode(),
	)
}

// remedyForDenied tells the user which right to grant after the store has denied a request.
func (s storeInfo) remedyForDenied(needed permission, response *errorResponse) string {
	switch {
	case response.isFromKMS():
		return "enable the KMS key of the bucket, and allow its use; on AWS, grant kms:GenerateDataKey and " +
			"kms:Decrypt on it to " + s.describeCaller()
	case s.location.S3 != nil:
		return "grant " + needed.s3 + " to " + s.describeCaller()
	case response.Code == "AuthorizationSourceIPMismatch":
		return "put a SAS token that allows the addresses of the cluster in " + s.credentialsOrigin()
	case s.hasKeys():
		return "put a SAS token for the container with the permissions r, w, d and l in " + s.credentialsOrigin() +
			"; this request needs " + needed.sas
	}

	return "give the identity the role Storage Blob Data Contributor on the container"
}

// whyNotValidSAS says why the SAS token is not valid at the store's time, or returns "".
func (s storeInfo) whyNotValidSAS(storeTime time.Time) string {
	query, _ := url.ParseQuery(s.credentials.SASToken) // a malformed token has no period
	// The parameters "se" and "st" are the token's expiry and start, in one of three formats.
	for _, layout := range []string{time.RFC3339, "2006-01-02T15:04Z07:00", time.DateOnly} {
		if end, err := time.Parse(layout, query.Get("se")); err == nil && storeTime.After(end) {
			return "expired at " + humanize.RFC3339(end)
		}

		if start, err := time.Parse(layout, query.Get("st")); err == nil &&
			!storeTime.IsZero() &&
			storeTime.Before(start) {
			return "is not valid before " + humanize.RFC3339(start)
		}
	}

	return ""
}

// describeSkew says how the local clock differs from the store's, such as "is 20m behind". It rounds to whole minutes,
// so that the message stays the same from one request to the next.
func describeSkew(response *errorResponse) string {
	skew := response.storeClockAhead.Abs().Round(time.Minute)
	switch {
	case skew == 0:
		return "differs too much from"
	case response.storeClockAhead > 0:
		return fmt.Sprintf("is %s behind", humanize.Age(skew))
	}

	return fmt.Sprintf("is %s ahead of", humanize.Age(skew))
}
