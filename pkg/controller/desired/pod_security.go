package desired

import (
	"cmp"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
)

// UserID is the numeric user and group ID in Microsoft's image.
const UserID int64 = 10001

// podSecurityContext returns spec.podSecurityContext, with the operator's defaults in the fields that are not set.
// Where the platform assigns user IDs, as OpenShift does, the user and the group get no default unless the spec names a
// user.
func (s Server) podSecurityContext(platformAssignsUser bool) *corev1.PodSecurityContext {
	security := cmp.Or(s.Spec.PodSecurityContext.DeepCopy(), &corev1.PodSecurityContext{})
	security.RunAsNonRoot = ptr.To(true)

	security.SeccompProfile = cmp.Or(security.SeccompProfile, &corev1.SeccompProfile{
		Type: corev1.SeccompProfileTypeRuntimeDefault,
	})
	userInSpec := cmp.Or(security.RunAsUser, s.containerSecurityContext().RunAsUser)
	if userInSpec != nil || !platformAssignsUser {
		security.RunAsUser = cmp.Or(userInSpec, ptr.To(UserID))
		security.FSGroup = cmp.Or(security.FSGroup, ptr.To(UserID))
	}

	policy := corev1.FSGroupChangeOnRootMismatch
	if userInSpec != nil || platformAssignsUser {
		// The files may belong to an earlier user ID even if the volume's root has the right group, so check them all.
		policy = corev1.FSGroupChangeAlways
	}

	security.FSGroupChangePolicy = cmp.Or(security.FSGroupChangePolicy, &policy)

	return security
}

// containerSecurityContext returns the user's settings for containers, without privileges and capabilities.
func (s Server) containerSecurityContext() *corev1.SecurityContext {
	c := cmp.Or(s.Spec.SecurityContext.DeepCopy(), &corev1.SecurityContext{})
	c.AllowPrivilegeEscalation = ptr.To(false)
	c.Capabilities = &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}}

	return c
}

// ServerSecurityContext returns the security context of a container that runs sqlservr.
func (s Server) ServerSecurityContext() *corev1.SecurityContext {
	c := s.containerSecurityContext()
	// sqlservr has this file capability, and cannot be executed if the bounding set lacks it.
	c.Capabilities.Add = []corev1.Capability{"NET_BIND_SERVICE"}

	return c
}

func (s Server) initSecurityContext() *corev1.SecurityContext {
	c := s.containerSecurityContext()
	c.ReadOnlyRootFilesystem = ptr.To(true)

	return c
}
