package status

import (
	"cmp"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// Encryption is the state of the TDE and the encrypted backups that a spec declares.
type Encryption struct {
	// State is Encrypted, Encrypting, Blocked or Unknown.
	State   string `json:"state"`
	Message string `json:"message"`
	// Certificate is the thumbprint of the one in use, or empty.
	Certificate string `json:"certificate"`
}

// The states of [Encryption].
const (
	Encrypted         = "Encrypted"
	Encrypting        = "Encrypting"
	EncryptionBlocked = "Blocked"
	EncryptionUnknown = "Unknown"
)

// EncryptionOf derives the state of a server's encryption from its condition Encrypted. It returns nil if the spec
// declares no encryption. The state is Encrypted only if the status is trusted and describes the current spec.
func EncryptionOf(view server.View, statusUntrusted bool) *Encryption {
	if !view.Encrypts() {
		return nil
	}

	condition := cmp.Or(meta.FindStatusCondition(view.Status().Conditions, v1alpha1.ConditionEncrypted),
		&metav1.Condition{
			Message: "the operator has not reported on it, or is older and encrypts nothing",
		})
	encryption := &Encryption{
		State:       EncryptionUnknown,
		Message:     condition.Message,
		Certificate: cmp.Or(view.Status().Encryption, &v1alpha1.EncryptionStatus{}).Certificate,
	}
	switch {
	case condition.Status == metav1.ConditionFalse && condition.Reason == v1alpha1.ReasonEncrypting:
		encryption.State = Encrypting
	case condition.Status == metav1.ConditionFalse:
		encryption.State = EncryptionBlocked
	case condition.Status == metav1.ConditionTrue &&
		(statusUntrusted || condition.ObservedGeneration < view.Meta().Generation):
		encryption.Message = "the reported state may be out of date"
	case condition.Status == metav1.ConditionTrue:
		encryption.State = Encrypted
	}

	return encryption
}
