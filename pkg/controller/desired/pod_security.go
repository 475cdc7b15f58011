package desired

import (
	"cmp"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
)

// UserID is the numeric user and group ID in Microsoft's image.
const UserID int64 = 10001

// podSecurityContext returns the user's settings, with the operator's defaults in the fields that are not set. If the
// platform assigns user IDs (platformUser) and the spec names none, it leaves the user and the group to the platform.
func (s Server) podSecurityContext(platformUser bool) *corev1.PodSecurityContext {
	security := cmp.Or(s.Spec.PodSecurityContext.DeepCopy(), &corev1.PodSecurityContext{})
	security.RunAsNonRoot = ptr.To(true)

	security.SeccompProfile = cmp.Or(security.SeccompProfile, &corev1.SeccompProfile{
		Type: corev1.SeccompProfileTypeRuntimeDefault,
	})
	ownUser := cmp.Or(security.RunAsUser, s.securityContext().RunAsUser)
	if ownUser != nil || !platformUser {
		security.RunAsUser = cmp.Or(ownUser, ptr.To(UserID))
		security.FSGroup = cmp.Or(security.FSGroup, ptr.To(UserID))
	}

	policy := corev1.FSGroupChangeOnRootMismatch
	if ownUser != nil || platformUser {
		// The volume may hold private files of another user although its root already belongs to the group.
		policy = corev1.FSGroupChangeAlways
	}

	security.FSGroupChangePolicy = cmp.Or(security.FSGroupChangePolicy, &policy)

	return security
}

// securityContext returns the user's settings for containers, without privileges and capabilities.
func (s Server) securityContext() *corev1.SecurityContext {
	c := cmp.Or(s.Spec.SecurityContext.DeepCopy(), &corev1.SecurityContext{})
	c.AllowPrivilegeEscalation = ptr.To(false)
	c.Capabilities = &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}}

	return c
}

// ServerSecurityContext returns the security context of a container that runs sqlservr.
func (s Server) ServerSecurityContext() *corev1.SecurityContext {
	c := s.securityContext()
	// sqlservr has this file capability, and cannot be executed if the bounding set lacks it.
	c.Capabilities.Add = []corev1.Capability{"NET_BIND_SERVICE"}

	return c
}

func (s Server) initSecurityContext() *corev1.SecurityContext {
	c := s.securityContext()
	c.ReadOnlyRootFilesystem = ptr.To(true)

	return c
}
