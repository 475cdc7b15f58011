//go:build !windows

package contract

import "slices"

// Topic is a heading of the document and its claims, in the order in which they are tried.
type Topic struct {
	Name   string
	Claims []Claim
}

// Topics returns all claims, the most important first.
func Topics() []Topic {
	return []Topic{
		{Name: "What matters most", Claims: essentialClaims()},
		{Name: "Availability groups", Claims: groupClaims()},
		{Name: "Who must answer before a commit is acknowledged", Claims: commitClaims()},
		{Name: "Roles, leases and links", Claims: roleClaims()},
		{
			Name:   "What other operators have seen",
			Claims: slices.Concat(followingClaims(), returningClaims(), interruptionClaims()),
		},
		{
			Name: "Backup, restore and databases that join",
			Claims: slices.Concat(backupClaims(), restoreClaims(), backupSetClaims(), groupBackupClaims(),
				importClaims(), damageClaims()),
		},
		{Name: "Copies and how they are made", Claims: slices.Concat(copyClaims(), suspensionClaims())},
		{Name: "Encrypted databases", Claims: append(encryptionClaims(), declaredEncryptionClaims()...)},
		{Name: "Master keys", Claims: masterKeyClaims()},
		{
			Name:   "Contained groups",
			Claims: slices.Concat(containedGroupClaims(), containedSessionClaims(), containedGroupQuestions()),
		},
		{Name: "Distributed groups", Claims: distributedGroupClaims()},
		{Name: "What views show", Claims: viewClaims()},
		{Name: "Logins, server roles and users", Claims: slices.Concat(passwordClaims(), loginClaims())},
		{Name: "Schemas and permissions in a database", Claims: slices.Concat(permissionClaims(), schemaClaims())},
		{Name: "Windows logins", Claims: windowsLoginClaims()},
		{Name: "Whose rights code has, and what text means", Claims: leastPrivilegeClaims()},
		{
			Name:   "What stays on the server: owners, jobs, messages",
			Claims: slices.Concat(ownerClaims(), initScriptClaims(), jobClaims()),
		},
		{Name: "Images, settings and editions", Claims: slices.Concat(imageClaims(), editionClaims(), expressClaims())},
		{Name: "Readers", Claims: slices.Concat(routingClaims(), readerClaims())},
		{Name: "Options of sp_configure", Claims: optionClaims()},
		{Name: "Upgrades", Claims: upgradeClaims()},
	}
}

// These are the sources that many claims share. A path in the repository follows each one that ends with a slash.
const (
	docsPage       = "Microsoft's documentation, page "
	messageCatalog = "Microsoft's catalog of messages"
	noSource       = "no public source"

	// evariops is an operator that was measured on real servers with CLUSTER_TYPE = NONE.
	evariops = "https://github.com/Evariops/mssql-operator/blob/0c082cdb99f17527e2c93482859cd7db393e846a/"
	// hadrLab is the laboratory of a course, which runs on SQL Server 2025.
	hadrLab = "https://github.com/DocteurAtomic/sqlserver-hadr/blob/HEAD/"
	// kuberic is a cluster manager with live tests on SQL Server 2025 and CLUSTER_TYPE = EXTERNAL.
	kuberic = "https://github.com/youyuanwu/kuberic-mssql/blob/HEAD/"
	// sopuli has scripted measurements of logins on SQL Server 2019, 2022 and 2025.
	sopuli = "https://github.com/villebase/sopuli-dba/tree/HEAD/sql/mssql"
)
