// Package secrets manages the passwords and certificates of an availability group or an instance: the passwords of sa
// and of the operator's login, the certificate authority, the certificates of each replica, and the ConfigMap from
// which clients learn what to trust. Package certs does the cryptography. Begin reading at
// EnsurePasswords and EnsureCertificates.
package secrets
