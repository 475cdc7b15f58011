package v1alpha1

const (
	// ConditionDirectoryConfigured says whether the servers get the keytab and settings of spec.activeDirectory. It
	// exists only with that field, and says nothing about the domain controllers.
	ConditionDirectoryConfigured = "DirectoryConfigured"
	// ReasonKeytabUnusable means that the servers keep what they have until a person corrects the keytab.
	ReasonKeytabUnusable = "KeytabUnusable"
	// AnnotationLoginServer is on the connection Secret of a Windows login: the server on which the
	// operator has created the login.
	AnnotationLoginServer = Group + "/login-server"
)

// DirectorySecretName returns the name of the Secret from which pods get the last keytab that was usable.
func DirectorySecretName(server string) string { return server + "-active-directory" }

// ActiveDirectorySpec names the domain, and the one account that all replicas use.
type ActiveDirectorySpec struct {
	// DNS name of the domain in capitals, for example CORP.EXAMPLE.COM.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[A-Z0-9][-A-Z0-9.]*$`
	Realm string `json:"realm"`
	// Short (NetBIOS) name of the domain, for example CORP. kubectl mssql check looks up the account under it. If it is not set, the
	// first part of realm is used. A change restarts nothing.
	// +optional
	// +kubebuilder:validation:MaxLength=15
	// +kubebuilder:validation:Pattern=`^[A-Za-z0-9_][-A-Za-z0-9_]*$`
	ShortName string `json:"shortName,omitempty"`
	// Account that has the service principal names, without its domain, for example sqluser.
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:Pattern=`^[A-Za-z0-9_][-A-Za-z0-9_.]*[$]?$`
	Account string `json:"account"`
	// Secret and key with a keytab that has AES keys of the account and of its service principal names. A new keytab restarts
	// nothing. No SQLServerLogin or SQLServerDatabase can use any key of this Secret.
	KeytabSecretRef SecretKeyRef `json:"keytabSecretRef"`
	// Host names of the domain controllers to use. If it is not set, the DNS of the pods must have the SRV records of
	// the domain, which hostAliases cannot supply.
	// +optional
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MaxLength=253
	// +kubebuilder:validation:items:Pattern=`^[A-Za-z0-9][-A-Za-z0-9.]*$`
	DomainControllers []string `json:"domainControllers,omitempty"`
}

// ActiveDirectoryStatus describes the keytab that the pods get.
type ActiveDirectoryStatus struct {
	// Newest key version of the account. It is absent until a keytab was usable, and for the version 0.
	KeyVersion int64 `json:"keyVersion,omitempty"`
	// Service principal names that have this version.
	ServicePrincipals []string `json:"servicePrincipals,omitempty"`
	// Those of the Services and of tls.dnsNames that lack it.
	MissingServicePrincipals []string `json:"missingServicePrincipals,omitempty"`
}

// LoginType says how a login proves who it is.
// +kubebuilder:validation:Enum=SQL;Windows
type LoginType string

// The types of logins.
const (
	LoginSQL     LoginType = "SQL"
	LoginWindows LoginType = "Windows"
)

// IsWindows reports whether the login is an account or a group of Active Directory.
func (l *SQLServerLogin) IsWindows() bool { return l.Spec.Type == LoginWindows }
