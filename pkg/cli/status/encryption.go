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

// EncryptionOf returns the state of a server's encryption, or nil if its spec declares none. The caller sets outdated
// if the server's status cannot be trusted.
func EncryptionOf(view server.View, outdated bool) *Encryption {
	if !view.ServerSpec().Encrypts() {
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
		(outdated || condition.ObservedGeneration < view.Meta().Generation):
		encryption.Message = "the reported state may be out of date"
	case condition.Status == metav1.ConditionTrue:
		encryption.State = Encrypted
	}

	return encryption
}
