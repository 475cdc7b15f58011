package v1alpha1

const (
	// ConditionMonitoringLoginReady says whether monitoring tools can use spec.monitoringLogin. After the field is
	// removed, the condition stays until the login is dropped.
	ConditionMonitoringLoginReady = "MonitoringLoginReady"
	// ReasonMonitoringLoginBlocked means that the login is not as the spec says until a person acts.
	ReasonMonitoringLoginBlocked = "MonitoringLoginBlocked"
)

// MonitoringLoginSpec declares a login with the permissions VIEW SERVER STATE and VIEW ANY DEFINITION.
type MonitoringLoginSpec struct {
	// Name of the login. An existing login of that name is never taken over.
	// +kubebuilder:default=monitoring
	// +kubebuilder:validation:MaxLength=128
	// +kubebuilder:validation:Pattern=`^[A-Za-z][-A-Za-z0-9_.]*$`
	Name string `json:"name,omitempty"`
	// Secret and key with the password. No SQLServerLogin or SQLServerDatabase can use any key of this Secret.
	PasswordSecretRef SecretKeyRef `json:"passwordSecretRef"`
}
