package tsql

import (
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/sqltypes"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tsql/errs"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tsql/jobs"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tsql/param"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tsql/parse"
)

type sysProc func(ex *executor, args []param.Arg) (callResult, signal, error)

// withoutOutputs adapts a procedure that has no output parameters. Its return status is 1 if it fails.
func withoutOutputs(f func(ex *executor, args []param.Arg) error) sysProc {
	return func(ex *executor, args []param.Arg) (callResult, signal, error) {
		err := f(ex, args)
		result := callResult{}
		if err != nil {
			result.status = 1
		}

		return result, sigNone, err
	}
}

// findSystemProcedure returns a system procedure, or nil if there is none of that name.
func findSystemProcedure(schema, name string) sysProc {
	if schema == "mssqlsim" {
		switch name {
		case "fault":
			return withoutOutputs((*executor).injectFault)
		case "load":
			return withoutOutputs((*executor).startLoad)
		}

		return nil
	}

	switch name {
	case "sp_executesql":
		return (*executor).spExecuteSQL
	case "sp_set_session_context":
		return withoutOutputs((*executor).spSetSessionContext)
	case "sp_server_diagnostics":
		return withoutOutputs((*executor).spServerDiagnostics)
	case "sp_readerrorlog", "xp_readerrorlog":
		return withoutOutputs((*executor).spReadErrorLog)
	case "sp_control_dbmasterkey_password":
		return withoutOutputs((*executor).controlMasterKeyPassword)
	case "sp_cycle_errorlog":
		return withoutOutputs(func(ex *executor, _ []param.Arg) error {
			return ex.withInstance(func() error { return ex.instance.CycleErrorLog(ex.hostTime, ex.session.id) })
		})
	case "sp_addsrvrolemember", "sp_dropsrvrolemember":
		return withoutOutputs(func(ex *executor, args []param.Arg) error {
			a, err := param.Named(name, args, "@loginame", "@rolename")
			if err != nil {
				return err
			}

			return ex.runServerDDL(func() error {
				return ex.instance.AlterServerRole(
					ex.hostTime,
					ex.session.id,
					a.Text(1),
					a.Text(0),
					name == "sp_addsrvrolemember",
				)
			})
		})
	case "sp_addrolemember", "sp_droprolemember":
		return withoutOutputs(func(ex *executor, args []param.Arg) error {
			a, err := param.Named(name, args, "@rolename", "@membername")
			if err != nil {
				return err
			}

			return ex.runDDL(func() error {
				return ex.sendInfos(
					ex.instance.AlterRole(ex.hostTime, ex.session.id, a.Text(0), a.Text(1), name == "sp_addrolemember"),
				)
			})
		})
	case "sp_addserver", "sp_dropserver":
		return withoutOutputs(func(ex *executor, args []param.Arg) error { return ex.addOrDropServer(name, args) })
	case "sp_addextendedproperty":
		return extendedPropertyProcedure(name, engine.PropertyAdd)
	case "sp_updateextendedproperty":
		return extendedPropertyProcedure(name, engine.PropertyUpdate)
	case "sp_dropextendedproperty":
		return extendedPropertyProcedure(name, engine.PropertyDrop)
	case "sp_addmessage":
		return withoutOutputs((*executor).spAddMessage)
	case "sp_dropmessage":
		return withoutOutputs((*executor).spDropMessage)
	case "sp_cdc_enable_db":
		return withoutOutputs((*executor).enableCapture)
	case "sp_cdc_add_job":
		return withoutOutputs((*executor).addCaptureJob)
	case "sp_cdc_change_job":
		return withoutOutputs((*executor).changeCaptureJob)
	case "sp_configure":
		return withoutOutputs((*executor).spConfigure)
	case "sp_who", "sp_who2":
		return withoutOutputs((*executor).spWho)
	}

	return nil
}

// spExecuteSQL runs sp_executesql. Its arguments are the statement, the declaration of its parameters, and their
// values.
func (ex *executor) spExecuteSQL(args []param.Arg) (callResult, signal, error) {
	result := callResult{outputs: map[string]value{}}
	if len(args) == 0 {
		return result, sigNone, errs.New(201, 16, 10,
			"Procedure or function 'sp_executesql' expects parameter '@statement', which was not supplied.")
	}

	stmt := args[0]
	rest := args[1:]

	if !stmt.Value.Type().IsUnicode() && !stmt.Value.IsNull() {
		return result, sigNone, errs.New(214, 16, 2,
			"Procedure expects parameter '@statement' of type 'ntext/nchar/nvarchar'.")
	}

	vars := varScope{}
	if len(rest) > 0 {
		if !rest[0].Value.Type().IsUnicode() && !rest[0].Value.IsNull() {
			return result, sigNone, errs.New(214, 16, 3,
				"Procedure expects parameter '@params' of type 'ntext/nchar/nvarchar'.")
		}

		params, err := parse.Declaration(rest[0].Value.Text())
		if err != nil {
			sqlErr := *errs.Of(err)
			sqlErr.Abort = false

			return result, sigNone, &sqlErr
		}

		vals := rest[1:]
		if vars, err = ex.bindArgs("sp_executesql", params, vals); err != nil {
			return result, sigNone, err
		}

		for i := range vals {
			if vals[i].Name == "" && i < len(params) {
				vals[i].Name = params[i].Name
			}
		}
	}

	sig, err := ex.runDynamicSQL(stmt.Value.Text(), vars, "")
	for i := range args {
		if v := vars[args[i].Name]; v != nil && args[i].Output != "" && v.Table == nil {
			result.outputs[args[i].Name] = v.Value
		}
	}

	return result, sig, err
}

func (ex *executor) spSetSessionContext(args []param.Arg) error {
	values, err := param.Named("sp_set_session_context", args, "@key", "@value", "@read_only")
	if err != nil {
		return err
	}

	switch key := values.Text(0); {
	case values[0].Default || values[0].Value.IsNull() || key == "":
		return errs.New(225, 16, 1,
			"The parameters supplied for the procedure \"sp_set_session_context\" are not valid.")
	case sqltypes.TextLen(key) > 128:
		return errs.New(15666, 16, 1,
			"Cannot set key '%s' in the session context. The size of the key cannot exceed 256 bytes.", key)
	}

	if values[1].Default {
		return errs.New(201, 16, 4,
			"Procedure or function 'sp_set_session_context' expects parameter '@value', which was not supplied.")
	}

	readOnly, err := values.Int(2, 0)
	if err != nil {
		return err
	}

	return ex.withInstance(func() error {
		return ex.sendInfos(
			ex.instance.SetSessionContext(
				ex.hostTime,
				ex.session.id,
				values.Text(0),
				values.Text(1),
				values[1].Value.IsNull(),
				readOnly != 0,
			),
		)
	})
}

// findMSDBProcedure returns a procedure of msdb, or nil if there is none of that name.
func findMSDBProcedure(name string) sysProc {
	if name == "sp_delete_backuphistory" {
		return withoutOutputs((*executor).spDeleteBackupHistory)
	}

	return findAgentProcedure(name)
}

// findAgentProcedure returns a procedure of msdb for jobs, or nil if there is none of that name.
func findAgentProcedure(name string) sysProc {
	if !jobs.IsProcedure(name) {
		return nil
	}

	return func(ex *executor, args []param.Arg) (callResult, signal, error) {
		c, err := jobs.New(name, args)
		if err == nil {
			err = ex.runServerDDL(func() error {
				return c.Run(
					ex.hostTime,
					ex.instance,
					ex.session.id,
					func(m *sqltypes.Error) { ex.sendMessage(*m, 0, "") },
				)
			})
		}

		result := callResult{outputs: c.Outputs}
		if err != nil {
			result.status = 1
		}

		return result, sigNone, err
	}
}

// diagnosticsTime is how long one round of sp_server_diagnostics takes (FG 6).
const diagnosticsTime = 5 * time.Second

// spServerDiagnostics runs sp_server_diagnostics. With an interval, it sends results until the request is canceled.
func (ex *executor) spServerDiagnostics(args []param.Arg) error {
	values, err := param.Named("sp_server_diagnostics", args, "@repeat_interval")
	if err != nil {
		return err
	}

	interval, err := values.Int(0, 0)
	if err != nil {
		return err
	}

	if interval < 0 || (interval > 0 && interval < 5) {
		return errs.New(15600, 15, 1,
			"An invalid parameter or option was specified for procedure 'sp_server_diagnostics'.")
	}

	cols := []Column{
		{Name: "create_time", Type: sqltypes.TDateTime},
		{Name: "component_type", Type: sqltypes.TSysName},
		{Name: "component_name", Type: sqltypes.TSysName},
		{Name: "state", Type: sqltypes.TInt},
		{Name: "state_desc", Type: sqltypes.TSysName},
		{Name: "data", Type: sqltypes.TVarCharMax, Nullable: true},
	}
	// A login without the permission fails at once, before the wait.
	if err := ex.withInstance(func() error {
		_, err := ex.instance.Diagnostics(ex.hostTime, ex.session.id)
		return err
	}); err != nil {
		return err
	}

	pause := diagnosticsTime
	for {
		if err := ex.sleep(pause); err != nil {
			return err
		}

		var rows []engine.Row
		if err := ex.withInstance(func() error {
			l, err := ex.instance.Diagnostics(ex.hostTime, ex.session.id)
			for _, d := range l {
				rows = append(rows, engine.Row{
					sqltypes.NewDateTime(d.CreateTime),
					sqltypes.NewSysName(d.ComponentType),
					sqltypes.NewSysName(d.ComponentName),
					sqltypes.NewInt(int32(d.State)),
					sqltypes.NewSysName(d.StateDesc),
					sqltypes.NewText(sqltypes.TVarCharMax, d.Data),
				})
			}

			return err
		}); err != nil {
			return err
		}

		ex.sendRows(cols, rows)
		ex.sendDone(cmdSelect, int64(len(rows)))

		if interval == 0 {
			return nil
		}

		pause = time.Duration(interval) * time.Second
	}
}

// spReadErrorLog runs sp_readerrorlog. Its parameters are the log's number and type, two search strings, a start and an
// end time, and the sort order.
func (ex *executor) spReadErrorLog(args []param.Arg) error {
	values, err := param.Named("sp_readerrorlog", args, "@p1", "@p2", "@p3", "@p4", "@p5", "@p6", "@p7")
	if err != nil {
		return err
	}

	logNumber, err := values.Int(0, 0)
	if err != nil {
		return err
	}

	logType, err := values.Int(1, 1)
	if err != nil {
		return err
	}

	cols := []Column{
		{Name: "LogDate", Type: sqltypes.TDateTime, Nullable: true},
		{Name: "ProcessInfo", Type: sqltypes.TNVarChar(12), Nullable: true},
		{Name: "Text", Type: sqltypes.TNVarChar(3999), Nullable: true},
	}
	if logType != 1 {
		cols[1] = Column{Name: "ErrorLevel", Type: sqltypes.TInt, Nullable: true}
	}

	from := values[4].Value
	to := values[5].Value

	isDescending := strings.EqualFold(values.Text(6), "desc")
	var rows []engine.Row
	if err := ex.withInstance(func() error {
		l, err := ex.instance.ReadErrorLog(ex.hostTime, ex.session.id, int(logNumber), values.Text(2), values.Text(3))
		if err == nil && logType != 1 {
			l = []engine.ErrorLogRow{{Text: "[129] SQLSERVERAGENT starting under Windows NT service control"}}
			l[0].Date, err = ex.instance.AgentLogStart(int(logNumber))
		}

		for _, r := range l {
			date := sqltypes.NewDateTime(r.Date)
			isTooEarly := !from.IsNull() && sqltypes.Order(date, from) < 0
			if isTooEarly || (!to.IsNull() && sqltypes.Order(date, to) > 0) {
				continue
			}

			origin := sqltypes.NewNVarChar(r.Process)
			if logType != 1 {
				origin = sqltypes.NewInt(3) // information
			}

			rows = append(rows, engine.Row{date, origin, sqltypes.NewNVarChar(r.Text)})
		}

		return err
	}); err != nil {
		return err
	}

	if isDescending {
		slices.Reverse(rows)
	}

	ex.sendRows(cols, rows)
	ex.sendDone(cmdSelect, int64(len(rows)))

	return nil
}

// spWho runs sp_who and sp_who2. It ignores its argument, and shows no session as blocked or as running a command.
func (ex *executor) spWho(args []param.Arg) error {
	if len(args) > 1 {
		return errs.New(8144, 16, 2, "Procedure or function sp_who has too many arguments specified.")
	}

	cols := []Column{
		{Name: "spid", Type: sqltypes.TSmallInt},
		{Name: "ecid", Type: sqltypes.TSmallInt},
		{Name: "status", Type: sqltypes.TNVarChar(30)},
		{Name: "loginame", Type: sqltypes.TNVarChar(128)},
		{Name: "hostname", Type: sqltypes.TNVarChar(128)},
		{Name: "blk", Type: sqltypes.TVarChar(5)},
		{Name: "dbname", Type: sqltypes.TNVarChar(128), Nullable: true},
		{Name: "cmd", Type: sqltypes.TNVarChar(26)},
		{Name: "request_id", Type: sqltypes.TInt},
	}
	var rows []engine.Row
	if err := ex.withInstance(func() error {
		l, err := ex.instance.Sessions(ex.hostTime, ex.session.id)
		if err != nil {
			return err
		}

		names := map[engine.DatabaseID]string{}
		for _, d := range ex.instance.Databases(ex.hostTime, ex.session.id) {
			names[d.DatabaseID] = d.Name
		}

		for _, s := range l {
			rows = append(rows, engine.Row{
				sqltypes.NewSmallInt(int16(s.ID)),
				sqltypes.NewSmallInt(0),
				sqltypes.NewNVarChar(s.Status),
				sqltypes.NewNVarChar(s.Login),
				sqltypes.NewNVarChar(s.HostName), sqltypes.NewVarChar("0"), sqltypes.NewNVarChar(names[s.DatabaseID]),
				sqltypes.NewNVarChar("AWAITING COMMAND"), sqltypes.NewInt(0),
			})
		}

		return nil
	}); err != nil {
		return err
	}

	ex.sendRows(cols, rows)
	ex.sendDone(cmdSelect, int64(len(rows)))

	return nil
}
