package controller

import (
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// rejected tells whether the API server, a quota or a policy refuses what was sent: a problem for a person, because
// sending it again does not help. Policies answer with several codes.
func rejected(err error) bool {
	return apierrors.IsInvalid(err) || apierrors.IsForbidden(err) ||
		err != nil && strings.Contains(err.Error(), "admission webhook") && strings.Contains(err.Error(), "denied the request")
}
