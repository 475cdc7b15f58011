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

// EncryptionOf returns nil for a server that declares none. outdated is true if its status cannot be trusted.
func EncryptionOf(v server.View, outdated bool) *Encryption {
	if !v.ServerSpec().Encrypts() {
		return nil
	}

	c := cmp.Or(meta.FindStatusCondition(v.Status().Conditions, v1alpha1.ConditionEncrypted), &metav1.Condition{
		Message: "the operator has not reported on it, or is older and encrypts nothing",
	})
	e := &Encryption{
		State:       EncryptionUnknown,
		Message:     c.Message,
		Certificate: cmp.Or(v.Status().Encryption, &v1alpha1.EncryptionStatus{}).Certificate,
	}
	switch {
	case c.Status == metav1.ConditionFalse && c.Reason == v1alpha1.ReasonEncrypting:
		e.State = Encrypting
	case c.Status == metav1.ConditionFalse:
		e.State = EncryptionBlocked
	case c.Status == metav1.ConditionTrue && (outdated || c.ObservedGeneration < v.Meta().Generation):
		e.Message = "the reported state may be out of date"
	case c.Status == metav1.ConditionTrue:
		e.State = Encrypted
	}

	return e
}
