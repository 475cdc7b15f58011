package sql

import (
	"errors"
	"fmt"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/sqlcmd"
)

// Values of --variables.
const (
	variablesAuto = "auto"
	variablesOn   = "on"
	variablesOff  = "off"
)

// defineVariables applies --variables and -v.
func (o *Options) defineVariables() error {
	switch o.Variables {
	case variablesAuto:
	case variablesOn:
		o.variables.Environment = o.lookUpEnvironment
	case variablesOff:
		o.variables.Off = true
		if len(o.Define) > 0 {
			return exit.Errorf(exit.Usage, "use only one of them", "-v and --variables=off cannot be combined")
		}
	default:
		return exit.Errorf(exit.Usage, "", "--variables must be auto, on or off, got %q", o.Variables)
	}

	for _, v := range o.Define {
		if err := o.variables.Parse(v); err != nil {
			return exit.With(exit.Usage, "", fmt.Errorf("--variable: %w", err))
		}
	}

	return nil
}

// lookUpEnvironment has the variables that sqlcmd sets for a session, and those of the process.
func (o *Options) lookUpEnvironment(name string) (string, bool) {
	switch name {
	case "SQLCMDSERVER":
		return o.Name, true
	case "SQLCMDUSER":
		return o.Login, true
	case "SQLCMDDBNAME":
		return o.Database, true
	}

	return o.LookupEnv(name)
}

// isInEnvironment reports whether --variables=on finds a value.
func (o *Options) isInEnvironment(name string) bool {
	_, ok := o.lookUpEnvironment(name)
	return ok
}

// collectUnexpandedWarnings collects a warning for each name that stays text although sqlcmd takes it from the environment.
func (o *Options) collectUnexpandedWarnings(v *sqlcmd.Variables, at func() string) *[]string {
	var warnings []string
	told := map[string]bool{}
	v.Kept = func(name string) {
		if !told[name] && o.isInEnvironment(name) {
			told[name] = true
			warnings = append(warnings, fmt.Sprintf("%s: $(%s) is sent as text although the environment has that "+
				"variable; --variables=on inserts its value, and --variables=off hides this warning", at(), name))
		}
	}

	return &warnings
}

func (o *Options) printWarnings(warnings []string) {
	for _, w := range warnings {
		o.printWarning("%s", w)
	}
}

// undefinedHint returns what else helps if err is an undefined variable, or "".
func (o *Options) undefinedHint(err error) string {
	e, ok := errors.AsType[*sqlcmd.UndefinedError](err)
	switch {
	case !ok:
		return ""
	case o.isInEnvironment(e.Name):
		return "; --variables=on takes " + e.Name + " from the environment"
	}

	return "; if $(" + e.Name + ") is plain text, add --variables=off"
}
