package scope

import (
	"cmp"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/images"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// Recorded is what the status of a group or an instance says about its image.
type Recorded struct {
	Image v1alpha1.ImageStatus
	// Primary is the replica that was primary last, and Version its version.
	Primary, Version string
	Conditions       []metav1.Condition
}

// Recorded returns the part of the stored status that concerns the image.
func (s *Scope) Recorded() Recorded {
	shown := s.Server.Status()

	r := Recorded{
		Image:      *cmp.Or(shown.Image, &v1alpha1.ImageStatus{}),
		Version:    shown.Version,
		Conditions: shown.Conditions,
	}
	r.Primary, _ = s.Server.Grant()
	if g := s.Server.Group; g != nil {
		r.Primary = images.LastPrimary(&g.Status)
	}

	return r
}

// NoteImage records the verdict on spec.image. From here on, Server has the accepted image instead.
func (s *Scope) NoteImage(v images.Verdict) {
	s.Image = v
	s.Server = withImage(s.Server, v.Image.Accepted)
}

// ServerFor returns the Server from which a new pod of the replica is built.
func (s *Scope) ServerFor(replica string) desired.Server {
	r := s.Recorded()
	switch previous := s.Image.Image.Previous; {
	case previous == "":
		return s.Server
	case replica != r.Primary && s.hasUnusedDataVolume(replica):
		// SQL Server does not support a new replica with a newer major version. The rollout upgrades it
		// after its seeding.
		return withImage(s.Server, previous)
	case replica != r.Primary:
		return s.Server
	}

	restart := server.Unanswered(s.Restart, s.Server.Status().LastRequest)

	return withImage(s.Server, images.ForPrimary(s.Image.Image, s.ManualMajorVersion(), restart))
}

// ManualMajorVersion reports whether only a person starts an upgrade to a newer major version.
func (s *Scope) ManualMajorVersion() bool {
	return s.Server.Group == nil || s.Server.Group.ManualMajorVersion()
}

// hasUnusedDataVolume reports whether no pod has had the replica's data volume.
func (s *Scope) hasUnusedDataVolume(replica string) bool {
	claim := s.Claims[replica]
	return claim != nil && claim.Annotations[v1alpha1.AnnotationLastPod] == ""
}

func withImage(server desired.Server, image string) desired.Server {
	spec := *server.Spec
	spec.Image = image
	server.Spec = &spec

	return server
}

// replaceableDespiteImage returns those of the replicas that can be replaced while spec.image is not accepted. Other changes wait
// for it, so that no server restarts for half of a manifest. If that leaves none, it sets Waits.
func (s *Scope) replaceableDespiteImage(outdated []string) []string {
	if !s.Image.Holds() {
		return outdated
	}

	names := slices.DeleteFunc(slices.Clone(outdated), func(name string) bool {
		return workload.Ready(s.Pods[name]) && !slices.Contains(s.Restarts, name) && !slices.Contains(s.Remount, name)
	})
	if len(names) == 0 && len(outdated) > 0 {
		s.Waits = "spec.image is not accepted"
	}

	return names
}

// StoresImage reports whether the CRD has status.image and the versions of replicas. If not, writing them would be
// repeated in every pass.
func (s *Scope) StoresImage() bool { return !slices.Contains(s.MissingFields, "status.image") }
