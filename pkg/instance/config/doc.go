// Package config defines what an instance manager is told: the file instance.json that the operator writes,
// the pod's identity, the paths in the container, and the settings of mssql.conf. It is the only part of the
// instance manager that the operator imports. Begin reading at [Config].
//
// Its subfolder memlimit derives the memory limits. Neither imports another part of the instance manager.
package config
