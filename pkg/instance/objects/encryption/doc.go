// Package encryption creates the certificate for TDE and encrypted backups, and encrypts the databases of
// spec.encryption with it once the operator allows that. It decrypts nothing, and drops no certificate. Begin reading
// at [Encryptor.Loop].
package encryption
