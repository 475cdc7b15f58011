package v1alpha1

// ConditionUsersHaveLogins is true if every database user that was created for a SQL login has that login
// on the primary.
const ConditionUsersHaveLogins = "UsersHaveLogins"

// ReasonOrphanedUsers means that a database has users whose login is missing, or has another SID.
const ReasonOrphanedUsers = "OrphanedUsers"
