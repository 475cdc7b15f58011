package engine

import "time"

// Values of sys.databases.user_access.
const (
	singleUser     = 1
	restrictedUser = 2
)

// admitted applies SINGLE_USER (924) and RESTRICTED_USER (923).
func (in *Instance) admitted(s *session, d *database) error {
	switch {
	case d.state.UserAccess == singleUser && !s.uses(d) && in.usedByOthers(s, d):
		return msg(924, 14, 1, "Database '%s' is already open and can only have one user at a time.", d.state.Name)
	case d.state.UserAccess == restrictedUser && !in.dbCan(s, d, "", "CONTROL") && !in.can(s, "CREATE ANY DATABASE"):
		return msg(923, 14, 1,
			"Database '%s' is in restricted mode. Only the database owner and members of the dbcreator and sysadmin "+
				"roles can access it.", d.state.Name)
	}

	return nil
}

// Admitted applies the access mode of a database to a session that reads it from outside. A missing database has none.
func (in *Instance) Admitted(id SessionID, db DatabaseID) error {
	if d := in.database(db); d != nil {
		return in.admitted(in.session(id), d)
	}

	return nil
}

func beingRestored() error {
	return Errors{
		msg(5052, 16, 1, "ALTER DATABASE is not permitted while a database is in the Restoring state."),
		msg(5069, 16, 1, "ALTER DATABASE statement failed."),
	}
}

// RenameDatabase is ALTER DATABASE … MODIFY NAME: 1468 in a group, 5030 while others use it, 1801. Its
// files keep their names.
func (in *Instance) RenameDatabase(now time.Time, id SessionID, name, to string) error {
	in.begin(now)

	s := in.session(id)
	d := in.databaseByName(name)
	switch other := in.databaseByName(to); {
	case d == nil || !in.mayAlter(s, d):
		return msg(911, 16, 1, "Database '%s' does not exist. Make sure that the name is entered correctly.", name)
	case d.isSystem():
		return msg(5016, 16, 1, "Cannot change the name of the system database %s.", name)
	case d.member != nil:
		return inGroup(name)
	case d.state.Restoring:
		return beingRestored()
	case other != nil && other != d:
		return msg(1801, 16, 4, "Database '%s' already exists. Choose a different database name.", to)
	case in.usedByOthers(s, d):
		return msg(5030, 16, 2, "The database could not be exclusively locked to perform the operation.")
	}

	in.setState(d, func(st *DatabaseState) { st.Name = to })

	return msg(5021, 0, 2, "The database name '%s' has been set.", to)
}

// CheckDatabase is DBCC CHECKDB; "" is the session's database. It returns the errors that it finds, and its summary.
func (in *Instance) CheckDatabase(now time.Time, id SessionID, name string) error {
	in.begin(now)

	s := in.session(id)
	d := in.databaseOf(s, s.db)
	if name != "" {
		d = in.databaseNamed(s, name)
	}

	if d == nil {
		return msg(2520, 16, 5,
			"Could not find database '%s'. The database either does not exist, or was dropped before a statement "+
				"tried to use it. Verify if the database exists by querying the sys.databases catalog view.", name)
	}

	if err := in.enter(s, d, name); err != nil {
		return err
	}

	if !in.dbCan(s, d, "", "CONTROL") {
		return msg(7983, 14, 36, "User '%s' does not have permission to run DBCC checkdb for database '%s'.",
			s.principal.Name, d.state.Name)
	}

	var l Errors
	if d.state.DamagedPages || d.state.Mixed {
		l = Errors{
			msg(8928, 16, 1,
				"Object ID 901578250, index ID 1, partition ID 72057594043170816, alloc unit ID 72057594049462272 "+
					"(type In-row data): Page (1:312) could not be processed.  See other errors for details."),
			msg(8939, 16, 98,
				"Table error: Object ID 901578250, index ID 1, partition ID 72057594043170816, "+
					"alloc unit ID 72057594049462272 (type In-row data), page (1:312). Test (IS_OFF (BUF_IOERR, "+
					"pBUF->bstat)) failed. Values are 133129 and -4."),
		}
	}

	found := len(l)
	if found == 0 {
		in.setState(d, func(st *DatabaseState) { st.Checked = in.wall() })
	}

	l = append(l, msg(8989, 0, 1, "CHECKDB found 0 allocation errors and %d consistency errors in database '%s'.",
		found, d.state.Name))
	if found > 0 {
		l = append(l, msg(8958, 0, 1,
			"repair_allow_data_loss is the minimum repair level for the errors found by DBCC CHECKDB (%s).",
			d.state.Name))
	}

	return l
}
