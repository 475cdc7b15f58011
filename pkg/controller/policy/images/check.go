package images

import (
	"cmp"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Facts holds the inputs of Check.
type Facts struct {
	// Wanted is spec.image, and Recorded is status.image.
	Wanted   string
	Recorded v1alpha1.ImageStatus
	// Edition is spec.edition.
	Edition v1alpha1.Edition
	// Started is true if a server has ever run. Until then there is nothing to protect.
	Started bool
	// RolledOut is true if an operator that checks no images has reported that every pod has the present spec.
	RolledOut bool
	// Ready lists the images of the ready pods.
	Ready []string
	// Primary is the server that was primary last, or the instance.
	Primary Server
	// Manual is true if only a person starts an upgrade to a newer major version.
	Manual bool
	// Probe is what the probe pod has found out about Wanted.
	Probe Finding
}

// Server is a pod and its SQL Server. Image is "" if there is no pod.
type Server struct {
	Image, Version string
	Ready          bool
}

// Verdict is the result of Check. The zero value means that nothing was checked.
type Verdict struct {
	// Image is the next status.image.
	Image v1alpha1.ImageStatus
	// NeedsProbe is true while the verdict depends on the probe pod.
	NeedsProbe bool
	// Status, Reason and Message are those of the condition ImageReady. Status is "" if there is nothing to say.
	Status          metav1.ConditionStatus
	Reason, Message string
}

// Holds reports whether spec.image is not accepted, or not yet.
func (v Verdict) Holds() bool {
	return v.Status == metav1.ConditionFalse || v.Status == metav1.ConditionUnknown
}

// Check decides whether spec.image is accepted. Until it is, new pods get the image that was accepted before.
func Check(f Facts) Verdict {
	if !f.Started {
		return Verdict{Image: v1alpha1.ImageStatus{Accepted: f.Wanted}}
	}

	v := Verdict{Image: f.Recorded}

	s := &v.Image
	s.Accepted = cmp.Or(s.Accepted, f.guessImageInUse())
	if p := f.Primary; p.Ready &&
		p.Image != s.Accepted &&
		(p.Image == f.Wanted || ag.NewerMajor(p.Version, s.Version)) {
		// The change was taken back, or a failover has upgraded the databases beyond the accepted image.
		if p.Image != f.Wanted {
			s.Refused = s.Accepted
			s.RefusedVersion = s.Version
		}

		s.Accepted = p.Image
		s.Version = p.Version
	}

	if s.Refused != f.Wanted || s.Accepted == f.Wanted {
		s.Refused = ""
		s.RefusedVersion = ""
	}

	switch {
	case s.Accepted == f.Wanted:
		v.markAccepted(f)
	case s.Refused != "":
		v.applyFinding(f, Finding{Done: true, Version: s.RefusedVersion, NoServer: s.RefusedVersion == ""})
	default:
		v.NeedsProbe = true
		v.applyFinding(f, f.Probe)
	}

	unknown := f.Manual && s.Version == "" && s.Previous != "" // it may be a newer major version
	switch p := f.Primary; {
	case p.Image == s.Accepted || (!unknown && !ag.NewerMajor(s.Version, p.Version)):
		s.Previous = ""
	case p.Image != "":
		s.Previous = p.Image
	}

	return v
}

// guessImageInUse returns the image of a server for which none is recorded: its operator or its CRD was older.
func (f Facts) guessImageInUse() string {
	switch {
	case f.RolledOut || slices.Contains(f.Ready, f.Wanted):
		return f.Wanted
	case f.Primary.Image != "":
		return f.Primary.Image
	case len(f.Ready) > 0:
		return f.Ready[0]
	}

	return f.Wanted
}

func (v *Verdict) applyFinding(f Facts, found Finding) {
	s := &v.Image
	version := cmp.Or(found.Version, ag.VersionOfTag(f.Wanted))

	s.Refused = ""
	s.RefusedVersion = ""
	switch {
	case found.PullFailure != "":
		v.markRefused(v1alpha1.ReasonImagePullFailed, found.PullFailure)
	case !found.Done && found.Pod == "":
		v.Status = metav1.ConditionUnknown
		v.Reason = v1alpha1.ReasonCheckingImage
		v.Message = "image " + f.Wanted + " is not checked yet"
	case !found.Done:
		v.Status = metav1.ConditionUnknown
		v.Reason = v1alpha1.ReasonCheckingImage
		v.Message = fmt.Sprintf("pod %s is pulling and checking image %s", found.Pod, f.Wanted)
	case found.NoServer:
		s.Refused = f.Wanted
		v.markRefused(v1alpha1.ReasonNotSQLServer,
			fmt.Sprintf("image %s does not contain SQL Server. Correct spec.image", f.Wanted))
	case ag.NewerMajor(f.Primary.Version, version):
		s.Refused = f.Wanted
		s.RefusedVersion = version
		v.markRefused(v1alpha1.ReasonDowngrade,
			fmt.Sprintf("image %s has %s, which cannot open the databases of %s. Set spec.image to %s or a newer one",
				f.Wanted, ag.ProductName(version), ag.ProductName(f.Primary.Version), s.Accepted))
	// what runs still gets updates
	case ag.EditionOf(string(f.Edition), version).Absent && ag.Major(version) != ag.Major(f.Primary.Version):
		s.Refused = f.Wanted
		s.RefusedVersion = version
		v.markRefused(v1alpha1.ReasonEditionNotInVersion,
			fmt.Sprintf("image %s has %s, which has no edition %s. Set spec.image back, or change the edition first",
				f.Wanted, ag.ProductName(version), f.Edition))
	default:
		s.Previous = cmp.Or(s.Previous, s.Accepted)
		s.Accepted = f.Wanted
		s.Version = version
		v.markAccepted(f)

		if found.Version == "" {
			v.Message = fmt.Sprintf("image %s is accepted without a check: %s", f.Wanted, found.Unchecked)
		}
	}
}

func (v *Verdict) markRefused(reason, why string) {
	v.Status = metav1.ConditionFalse
	v.Reason = reason
	v.Message = why + "; the servers keep " + v.Image.Accepted
}

func (v *Verdict) markAccepted(f Facts) {
	v.Status = metav1.ConditionTrue

	v.Reason = v1alpha1.ReasonAsExpected
	v.Message = "new pods get image " + f.Wanted
	if version := v.Image.Version; version != "" {
		v.Message += " with " + ag.ProductName(version)
	}
}
