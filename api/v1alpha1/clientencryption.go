package v1alpha1

// ClientEncryption says whether the clients of a server must encrypt their connections.
type ClientEncryption string

const (
	// ClientEncryptionForced means that SQL Server accepts only encrypted connections.
	ClientEncryptionForced ClientEncryption = "Forced"
	// ClientEncryptionOptional means that spec.mssqlConf turns network.forceencryption off.
	ClientEncryptionOptional ClientEncryption = "Optional"
	// ClientEncryptionPending means that the server has always run without that setting, and so may have clients that
	// cannot encrypt. A restart with [Request].ForceEncryption ends this state.
	ClientEncryptionPending ClientEncryption = "Pending"
)
