package v1alpha1

// ConditionUsersHaveLogins: every database user that was created for a SQL login has that login on the primary.
const ConditionUsersHaveLogins = "UsersHaveLogins"

// ReasonOrphanedUsers: a database has users whose login is missing, or has another SID.
const ReasonOrphanedUsers = "OrphanedUsers"
