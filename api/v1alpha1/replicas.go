package v1alpha1

import (
	"encoding/json"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/types"
)

// When replicas that the spec no longer lists are removed.
// +kubebuilder:validation:Enum=Confirmed;Allowed
type ScaleDownPolicy string

const (
	// ScaleDownConfirmed removes them only after a confirmed kubectl mssql scale.
	ScaleDownConfirmed ScaleDownPolicy = "Confirmed"
	// ScaleDownAllowed removes them without a confirmation.
	ScaleDownAllowed ScaleDownPolicy = "Allowed"
)

// AnnotationScaleDown holds a ScaleDownConsent as JSON.
const AnnotationScaleDown = Group + "/scale-down"

// Reasons of conditions and events about the number of replicas.
const (
	ReasonScaleDownNotConfirmed = "ScaleDownNotConfirmed"
	ReasonReplicasReordered     = "ReplicasReordered"
	ReasonScalingInProgress     = "ScalingInProgress"
	ReasonScalingWaits          = "ScalingWaits"

	EventReplicaRemoved = "ReplicaRemoved"
)

// A replica that the group has, with its last settings in the spec.
type KnownReplica struct {
	// Name of the replica.
	Replica string `json:"replica" keep:"id"`
	// Name for people.
	DisplayName string `json:"displayName,omitempty"`
	// Its availabilityMode.
	AvailabilityMode AvailabilityMode `json:"availabilityMode,omitempty"`
	// Its failoverMode.
	FailoverMode FailoverMode `json:"failoverMode,omitempty"`
	// Its readableSecondary.
	ReadableSecondary bool `json:"readableSecondary,omitempty"`
	// Generation of a spec that listed the replica. Only a later confirmation removes it.
	Generation int64 `json:"generation,omitempty"`
	// Whether its volume may be from before its removal, and has not caught up since.
	Returning bool `json:"returning,omitempty"`
}

// ScaleDownConsent is a person's confirmation that replicas may be removed. It covers only replicas that no spec has listed
// since, so it can stay on the resource.
// +kubebuilder:object:generate=false
type ScaleDownConsent struct {
	// Replicas is the number of replicas that remain.
	Replicas int `json:"replicas"`
	// UID and Generation identify the resource, and the spec with the shorter list.
	UID        types.UID `json:"uid"`
	Generation int64     `json:"generation"`
	// By is who confirmed it.
	By string `json:"by,omitempty"`
	// AllowDataLoss is the consent to lose the files of databases that these replicas have outside their volumes.
	AllowDataLoss bool `json:"allowDataLoss,omitempty"`
}

// ScaleDownConsent returns the confirmation in the annotation. It is zero if there is none, or if it is unreadable,
// belongs to another resource or names a generation that does not exist yet.
func (g *SQLServerAvailabilityGroup) ScaleDownConsent() ScaleDownConsent {
	var consent ScaleDownConsent
	text := g.Annotations[AnnotationScaleDown]
	if text == "" || json.Unmarshal([]byte(text), &consent) != nil {
		return ScaleDownConsent{}
	}

	if consent.UID != g.UID || consent.Replicas < 1 || consent.Generation > g.Generation {
		return ScaleDownConsent{}
	}

	return consent
}

// KnownReplicas returns the replicas that the operator has recorded, by ordinal.
func (g *SQLServerAvailabilityGroup) KnownReplicas() []KnownReplica {
	if g.Status.Memory == nil {
		return nil
	}

	return g.Status.Memory.Replicas
}

// Replicas returns the replicas that the group has, by ordinal: those of the spec, followed by those that the spec no
// longer lists and that stay or are being removed. While the spec's list is reordered, it returns the recorded list.
// Use it instead of Spec.Replicas, and do not change the result.
func (g *SQLServerAvailabilityGroup) Replicas() []AGReplicaSpec {
	known := g.KnownReplicas()
	list := slices.Clip(g.Spec.Replicas)
	if g.Reordered() != "" {
		list = nil
	}

	for _, recorded := range known[min(len(list), len(known)):] {
		list = append(list, AGReplicaSpec{
			Name:              recorded.DisplayName,
			AvailabilityMode:  recorded.AvailabilityMode,
			FailoverMode:      recorded.FailoverMode,
			ReadableSecondary: recorded.ReadableSecondary,
		})
	}

	return list
}

// Reordered describes the first entry of the spec that has changed its position, or returns "". A replica is identified
// by its position, so such a list would give one replica's settings to another, or remove the wrong one.
func (g *SQLServerAvailabilityGroup) Reordered() string {
	known := g.KnownReplicas()
	for i, entry := range g.Spec.Replicas {
		if i < len(known) && isSameReplica(known[i], entry) {
			continue
		}

		for j, recorded := range known {
			if j == i {
				continue
			}

			hasSameName := entry.Name != "" && recorded.DisplayName == entry.Name
			isStillAtOldPosition := j < len(g.Spec.Replicas) && g.Spec.Replicas[j].Name == entry.Name

			switch {
			case hasSameName && !isStillAtOldPosition:
				return fmt.Sprintf("%q was replicas[%d] (%s) and is now replicas[%d] (%s)",
					entry.Name, j, g.ReplicaName(j), i, g.ReplicaName(i))
			case isWitness(entry.AvailabilityMode) && isWitness(recorded.AvailabilityMode):
				return fmt.Sprintf("the ConfigurationOnly replica was replicas[%d] (%s) and is now replicas[%d] (%s)",
					j, g.ReplicaName(j), i, g.ReplicaName(i))
			}
		}
	}

	return ""
}

// isSameReplica reports whether an entry of the spec describes the recorded replica. Entries without a name can be told
// apart only by whether they are the witness.
func isSameReplica(recorded KnownReplica, entry AGReplicaSpec) bool {
	if recorded.DisplayName != entry.Name {
		return false
	}

	return entry.Name != "" || isWitness(recorded.AvailabilityMode) == isWitness(entry.AvailabilityMode)
}

func isWitness(m AvailabilityMode) bool { return m == ConfigurationOnly }

// Leaves reports whether the replica with this ordinal is to be removed: the spec no longer lists it, and
// spec.scaleDown or a person allows its removal and that of all higher ones.
func (g *SQLServerAvailabilityGroup) Leaves(ordinal int) bool {
	known := g.KnownReplicas()
	if ordinal < len(g.Spec.Replicas) || ordinal >= len(known) || g.Reordered() != "" {
		return false
	}

	if g.Spec.ScaleDown == ScaleDownAllowed {
		return true
	}

	return g.ScaleDownConsent().coversOrdinal(known, ordinal)
}

// MayLoseFiles reports whether the replica with this ordinal is to be removed, and a person has agreed to lose the
// files that it has outside its volumes. spec.scaleDown does not do that.
func (g *SQLServerAvailabilityGroup) MayLoseFiles(ordinal int) bool {
	if !g.Leaves(ordinal) {
		return false
	}

	consent := g.ScaleDownConsent()

	return consent.AllowDataLoss && consent.coversOrdinal(g.KnownReplicas(), ordinal)
}

// coversOrdinal reports whether the confirmation is for the replica with this ordinal, and for all higher ones. It does
// not cover a replica that the spec has listed in the confirmation's generation or later.
func (c ScaleDownConsent) coversOrdinal(known []KnownReplica, ordinal int) bool {
	wasListedSinceConsent := func(replica KnownReplica) bool { return replica.Generation >= c.Generation }
	return ordinal >= c.Replicas && !slices.ContainsFunc(known[ordinal:], wasListedSinceConsent)
}
