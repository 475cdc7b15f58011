package disks

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Seen is a volume with all that the condition StoragePressure says about it.
type Seen struct {
	Volume
	// Status has been through ShowUse. The message takes its numbers from there, so that it changes no more often.
	Status v1alpha1.VolumeStatus
	// LogWaitsFor lists the replicas that do not receive this server's transaction log.
	LogWaitsFor []string
}

// Server holds the inputs of the condition StoragePressure.
type Server struct {
	Namespace, Name string
	Paused          bool
	// Pressed is true if the condition was True.
	Pressed bool
	Volumes []Seen
	// Unmeasured has a sentence for each replica with a volume whose use is unknown.
	Unmeasured []string
}

// Pressure returns the status, reason and message of the condition StoragePressure.
func (s Server) Pressure() (status metav1.ConditionStatus, reason, message string) {
	var high []Seen
	for _, v := range s.Volumes {
		if v.usedPercent() >= highPercent || (s.Pressed && v.usedPercent() >= lowPercent) {
			high = append(high, v)
		}
	}

	switch {
	case len(high) > 0:
		reason, message = s.describePressure(high)
		return metav1.ConditionTrue, reason, message
	case len(s.Unmeasured) > 0:
		return metav1.ConditionUnknown, v1alpha1.ReasonNotChecked, "the use of some volumes is unknown: " +
			strings.Join(s.Unmeasured, "; ")
	}

	return metav1.ConditionFalse, v1alpha1.ReasonAsExpected, fmt.Sprintf("every volume is less than %d%% full",
		highPercent)
}

// usedPercent is the measured use, or the last known one: a full volume is not solved by a server that no longer responds.
func (v Seen) usedPercent() float64 {
	if v.Use != nil {
		return v.Use.Percent()
	}

	return float64(ptr.Deref(v.Status.UsedPercent, 0))
}

// describePressure tells about one volume, and names the others. It prefers one that needs a person, and then the fullest.
func (s Server) describePressure(high []Seen) (reason, message string) {
	rank := func(v Seen) int32 {
		if s.outlookFor(v).automatic {
			return ptr.Deref(v.Status.UsedPercent, 0)
		}

		return ptr.Deref(v.Status.UsedPercent, 0) + 100
	}
	worst := slices.MaxFunc(high, func(a, b Seen) int { return cmp.Compare(rank(a), rank(b)) })
	next := s.outlookFor(worst)

	parts := []string{worst.describeUse(), next.text}
	var others []string
	for _, v := range high {
		parts = append(parts, v.describeHeldLog()...)
		if v.Claim.Name != worst.Claim.Name {
			others = append(others, v.Claim.Name)
		}
	}

	if len(others) > 0 {
		parts = append(parts, "other PVCs that are almost full: "+humanize.Names(others))
	}

	if next.hint != "" {
		parts = append(parts, advice.Hint+next.hint)
	}

	return next.reason, strings.Join(parts, "; ")
}

func (v Seen) describeUse() string {
	text := fmt.Sprintf("the %s volume of %s (%s) ", v.Spec.Kind, v.Replica, v.Status.Capacity)
	switch percent := ptr.Deref(v.Status.UsedPercent, 0); {
	case v.Use == nil:
		return text + fmt.Sprintf("was about %d%% full when it was last measured", percent)
	case percent == 100:
		return text + "is full: writes fail as soon as a file must grow"
	case v.Status.FullAt != nil:
		return text + fmt.Sprintf("is about %d%% full: at the current rate it is full at %s",
			percent, humanize.RFC3339(v.Status.FullAt.Time))
	default:
		return text + fmt.Sprintf("is about %d%% full", percent)
	}
}

// describeHeldLog returns a sentence if transaction log on the volume waits for other replicas. The amount is in steps of 10%.
func (v Seen) describeHeldLog() []string {
	if v.Use == nil || v.Use.HeldLogBytes == 0 || len(v.LogWaitsFor) == 0 {
		return nil
	}

	text := fmt.Sprintf("the transaction log of %s cannot be truncated until it reaches %s",
		v.Replica, humanize.Names(v.LogWaitsFor))
	if tenths := min(10*v.Use.HeldLogBytes/max(v.Use.SizeBytes(), 1), 9); tenths > 0 {
		text += fmt.Sprintf(", and takes over %d%% of the volume", 10*tenths)
	}

	return []string{text}
}

// outlook is what happens next to a volume that is almost full.
type outlook struct {
	reason, text, hint string
	// automatic is true if no person needs to act.
	automatic bool
}

func (s Server) outlookFor(v Seen) outlook {
	const filling, unsupported = v1alpha1.ReasonVolumeFilling, v1alpha1.ReasonExpansionUnsupported
	kind := v.Spec.Kind

	limit := v.Spec.MaxSize
	resize := func(flag string) string {
		size := resource.NewQuantity(roundUpToGiB(1.5*float64(v.sizeBytes())), resource.BinarySI)
		return advice.For(s.Namespace, s.Name).Resize(flag, size.String())
	}
	switch failure := workload.ResizeError(v.Claim); {
	case v.sharesFileSystem():
		return outlook{
			reason: unsupported,
			text:   "it shares a file system that is larger than its PVC, so only free space on that file system helps",
		}
	case !v.isExpanding() && v.Status.Message != "":
		return outlook{reason: unsupported, text: "it cannot be expanded: " + v.Status.Message}
	case v.isExpanding() && failure != "":
		return outlook{
			reason: filling,
			text:   "its expansion to " + v.Status.Requested + " failed, and Kubernetes tries again: " + failure,
		}
	case v.isExpanding():
		return outlook{reason: filling, text: "it is being expanded to " + v.Status.Requested, automatic: true}
	case v.isUndersized():
		return outlook{
			reason: filling,
			text: "its file system is smaller than its PVC: either an expansion has just finished, " +
				"or the storage has less space than the PVC says",
		}
	case limit == nil:
		return outlook{
			reason: filling,
			text:   "it does not grow automatically, because " + kind.MaxSizeField() + " is not set",
			hint:   resize(kind.SizeFlag()),
		}
	case v.sizeBytes() >= limit.Value():
		return outlook{
			reason: v1alpha1.ReasonGrowthLimitReached,
			text:   "it has reached the " + limit.String() + " of " + kind.MaxSizeField(),
			hint:   resize(kind.MaxSizeFlag()),
		}
	case s.Paused:
		return outlook{
			reason: filling,
			text:   "it does not grow while " + s.Name + " is paused",
			hint:   advice.For(s.Namespace, s.Name).Resume(),
		}
	case v.Use == nil:
		return outlook{
			reason: filling,
			text:   "it does not grow automatically without a new measurement",
			hint:   resize(kind.SizeFlag()),
		}
	}

	return outlook{
		reason:    filling,
		text:      fmt.Sprintf("the operator expands it from %d%% on", highPercent),
		automatic: true,
	}
}
