package conditions

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// reasonRotatingPassword is the reason of Progressing while the operator's password is being rotated.
const reasonRotatingPassword = "RotatingPassword"

// replacedRequestLimit is how long after its request a rotation of certificates counts as requested once another
// request has taken its place. The status does not otherwise tell it from a later automatic renewal.
const replacedRequestLimit = time.Hour

// rotations holds the parts of a status that show a rotation.
type rotations struct {
	conditions
	lastRequest  *v1alpha1.LastRequestStatus
	certificates *v1alpha1.CertificatesStatus
	password     *v1alpha1.PasswordRotationStatus
}

// requested returns the rotation that a person has asked for and that is not finished, or the zero cause. An automatic
// renewal does not count, because it can wait for days.
func (r rotations) requested(now time.Time) cause {
	switch {
	case r.password != nil:
		return cause{reason: reasonRotatingPassword, message: "the operator's password is being rotated"}
	case r.hasRunningCertificateRequest(), r.continuesReplacedRequest(now):
		return cause{reason: v1alpha1.ReasonRotatingCertificates, message: "certificates are being rotated"}
	}

	return cause{}
}

func (r rotations) hasRunningCertificateRequest() bool {
	request := r.lastRequest

	return request != nil &&
		request.Kind == string(v1alpha1.RequestRotateCertificates) &&
		request.Result == v1alpha1.RequestRunning
}

// continuesReplacedRequest reports whether certificates are being rotated shortly after a request for that.
func (r rotations) continuesReplacedRequest(now time.Time) bool {
	isRotating := r.causeIfTrue(v1alpha1.ConditionCertificatesCurrent).reason == v1alpha1.ReasonRotatingCertificates

	return isRotating && now.Sub(r.certificates.Since()) < replacedRequestLimit
}
