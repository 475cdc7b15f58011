// Package backup is the vocabulary of backups: where they are stored, the policy by which instance managers take them,
// and what managers report about them. The operator, the instance managers and the plugin exchange these types as JSON.
// The package uses only the standard library.
package backup
