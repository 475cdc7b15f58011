package v1alpha1

// MasterKeyPasswordKey is the key of the Secret that masterKeyPasswordSecretRef names. The name is fixed, so that the
// field reaches no other value of a Secret, and so that logins and init scripts can be kept from this one.
const MasterKeyPasswordKey = "masterKeyPassword"

// ConditionMasterKeyReady of a database: the password in the Secret opens its master key, and every
// replica has that password.
// Only a database with masterKeyPasswordSecretRef has the condition.
const ConditionMasterKeyReady = "MasterKeyReady"

// ReasonMasterKeyBlocked means that the operator cannot create or open the master key of a database until
// a person acts.
const ReasonMasterKeyBlocked = "MasterKeyBlocked"

// MasterKeySecretRef names the Secret with the password of a database's master key.
type MasterKeySecretRef struct {
	// Name of the Secret.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$`
	Name string `json:"name"`
}
