package desired

import (
	"cmp"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
)

// UserID is the numeric user and group ID in Microsoft's image.
const UserID int64 = 10001

// podSecurityContext returns the user's settings, with the operator's in the fields that are not set.
func (s Server) podSecurityContext(platformUser bool) *corev1.PodSecurityContext {
	c := cmp.Or(s.Spec.PodSecurityContext.DeepCopy(), &corev1.PodSecurityContext{})
	c.RunAsNonRoot = ptr.To(true)

	c.SeccompProfile = cmp.Or(c.SeccompProfile, &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault})
	ownUser := cmp.Or(c.RunAsUser, s.securityContext().RunAsUser)
	if ownUser != nil || !platformUser {
		c.RunAsUser, c.FSGroup = cmp.Or(ownUser, ptr.To(UserID)), cmp.Or(c.FSGroup, ptr.To(UserID))
	}

	policy := corev1.FSGroupChangeOnRootMismatch
	if ownUser != nil || platformUser {
		// The volume may hold private files of another user although its root already belongs to the group.
		policy = corev1.FSGroupChangeAlways
	}

	c.FSGroupChangePolicy = cmp.Or(c.FSGroupChangePolicy, &policy)

	return c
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
