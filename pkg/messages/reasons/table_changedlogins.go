package reasons

import "github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"

// The reasons for a login that a person has changed with T-SQL.
const (
	LoginLockedOut    = "LoginLockedOut"
	RoleMissing       = "RoleMissing"
	RightsDenied      = "RightsDenied"
	OperatorLockedOut = "OperatorLockedOut"
	SAPasswordDiffers = "SAPasswordDiffers"
)

// changedLoginEntries explains the changes of logins that the operator reports and does not undo.
func changedLoginEntries() []Entry {
	return []Entry{
		{
			Code:  "MSSQL3120",
			Name:  LoginLockedOut,
			Title: "Login locked out",
			Summary: "The login of a SQLServerLogin is disabled, lacks the permission CONNECT SQL, " +
				"or lacks CONNECT in one of its databases. " +
				"The operator does not undo that, because a person may have locked the application out on purpose.",
			Steps: []Step{
				do("Let it in again, with ALTER LOGIN and ENABLE, or with GRANT", plugin("sql", atServer)),
			},
			Do: []string{
				"If the application is to stay out, delete its SQLServerLogin. With deletionPolicy Retain, the login " +
					"in SQL Server stays as it is.",
			},
			Meaning: Meaning{
				Impact:  Impaired,
				EndedBy: v1alpha1.WaitsForUser,
				ToLogin: WritesDown,
			},
		},
		{
			Code:  "MSSQL3121",
			Name:  RoleMissing,
			Title: "Login lacks a declared role",
			Summary: "The user of a SQLServerLogin was taken out of a role that spec.databases lists. The " +
				"application can log in, but lacks the rights of that role. The operator does not undo that, because " +
				"a person may have done it on purpose.",
			Steps: []Step{
				do("Give the login its declared roles again", plugin("login", "add", atServer, atLogin)),
				do("If it should not have the role, take that out of spec.databases",
					kubectl("edit", "sqllogin", atObject)),
			},
			Meaning: Meaning{
				Impact:  Impaired,
				EndedBy: v1alpha1.WaitsForUser,
				ToLogin: WritesMayFail,
			},
		},
		{
			Code:  "MSSQL3122",
			Name:  OperatorLockedOut,
			Title: "Operator's login locked out",
			Summary: "A person has changed one of the operator's two logins on a server, and the operator does not " +
				"undo that. If kubectl_mssql is disabled or lacks the permission CONNECT SQL, the operator cannot " +
				"connect to that server. If kubectl_mssql_manager was taken out of sysadmin, the operator cannot " +
				"check or copy logins there.",
			Steps: []Step{
				do("Let it in again on that server, with ALTER LOGIN, GRANT CONNECT SQL or ALTER SERVER ROLE",
					plugin("sql", atServer, "--replica", atReplica)),
			},
			Meaning: Meaning{
				Impact:   Impaired,
				EndedBy:  v1alpha1.WaitsForUser,
				Check:    "operator's login",
				Explains: []string{"LoginFailed"},
			},
		},
		{
			Code:  "MSSQL3123",
			Name:  SAPasswordDiffers,
			Title: "Password of sa not in its Secret",
			Summary: "The password of the administrator login sa was changed with T-SQL, so the one in its Secret no " +
				"longer works. The operator sets the password only when the Secret changes.",
			Steps: []Step{
				do("Put the present password, or a new one, into the Secret", kubectl("edit", "secret", "SECRET")),
			},
			Do:      []string{"If sa is not needed, disable it. That also ends this warning."},
			Meaning: Meaning{Standing: Warning, EndedBy: v1alpha1.WaitsForUser, Check: "password of sa"},
		},
		{
			Code:  "MSSQL3124",
			Name:  RightsDenied,
			Title: "Login is denied its declared rights",
			Summary: "The user of a SQLServerLogin or one of its roles was put into db_denydatawriter or " +
				"db_denydatareader, or is denied SELECT, INSERT or CONTROL in the whole database or in its default " +
				"schema, or CONNECT through a role. A denial overrides the roles in " +
				"spec.databases, so the application's statements fail with Msg 229. The operator does not undo that, " +
				"because a person may have done it on purpose.",
			Steps: []Step{
				do("End the denial, with ALTER ROLE and DROP MEMBER, or with REVOKE", plugin("sql", atServer)),
				do("If it is meant to last, put the roles that the login is to have into spec.databases",
					kubectl("edit", "sqllogin", atObject)),
			},
			Meaning: Meaning{Impact: Impaired, EndedBy: v1alpha1.WaitsForUser, ToLogin: WritesMayFail},
		},
	}
}
