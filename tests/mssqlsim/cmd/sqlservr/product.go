package main

import (
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
)

// parseVersion reads a product year or a full version number; 0 means that it is neither.
func parseVersion(s string) (major int, full string) {
	switch s {
	case "2017":
		return 14, ""
	case "2019":
		return 15, ""
	case "2022":
		return 16, ""
	case "2025":
		return 17, ""
	}

	parts := strings.Split(s, ".")
	if len(parts) != 4 {
		return 0, ""
	}

	for _, p := range parts {
		if n, err := strconv.Atoi(p); err != nil || n < 0 {
			return 0, ""
		}
	}

	major, _ = strconv.Atoi(parts[0])
	if major < 14 || major > 17 {
		return 0, ""
	}

	return major, s
}

// editionOfPID maps MSSQL_PID to SERVERPROPERTY('Edition') (FG 7.2 and FG 8). StandardDeveloper and
// EnterpriseDeveloper are refused: only the entry script of Microsoft's image knows these names (FG 7.2).
func editionOfPID(pid string, major int) (string, error) {
	switch strings.ToLower(pid) {
	case "", "developer":
		return "Developer Edition (64-bit)", nil
	case "evaluation":
		return "Enterprise Evaluation Edition (64-bit)", nil
	case "express":
		return "Express Edition (64-bit)", nil
	case "standard":
		return "Standard Edition (64-bit)", nil
	case "enterprise":
		return "Enterprise Edition (64-bit)", nil
	case "enterprisecore":
		return "Enterprise Edition: Core-based Licensing (64-bit)", nil
	case "web":
		if major < 17 {
			return "Web Edition (64-bit)", nil
		}
	case "developerstandard":
		if major >= 17 {
			return "Standard Developer Edition (64-bit)", nil
		}
	}

	// Anything in the form of a product key counts as Enterprise.
	if groups := strings.Split(pid, "-"); len(groups) == 5 && len(pid) == 29 {
		return "Enterprise Edition (64-bit)", nil
	}

	return "", settingsError(fmt.Sprintf("MSSQL_PID %q is neither an edition of this version nor a product key", pid))
}

// passwordProblem returns why a password is too weak or too long for sa, or "". It needs 8 to 128 characters, from
// three of four classes (FG 7.6).
func passwordProblem(password string) string {
	n := len([]rune(password))
	var upper, lower, digit, symbol int
	for _, r := range password {
		switch {
		case unicode.IsUpper(r):
			upper = 1
		case unicode.IsLower(r):
			lower = 1
		case unicode.IsDigit(r):
			digit = 1
		default:
			symbol = 1
		}
	}

	switch {
	case n == 0:
		return "no password was given; set MSSQL_SA_PASSWORD"
	case n < 8:
		return "the password is too short: it must be at least 8 characters"
	case n > 128:
		return "the password is too long: it must be at most 128 characters"
	case upper+lower+digit+symbol < 3:
		return "the password is not complex enough: it needs characters of three of the four sets upper case, " +
			"lower case, digits and symbols"
	default:
		return ""
	}
}

// maxServerName is the NetBIOS limit (FG 7.4).
const maxServerName = 15

// serverName derives @@SERVERNAME from the host name: its first label, cut to 15
// characters.
func serverName(host string) (name string, cut bool) {
	name, _, _ = strings.Cut(host, ".")
	if len(name) > maxServerName {
		return name[:maxServerName], true
	}

	return name, false
}

// parseTimings scales the engine's defaults and then sets single ones.
func parseTimings(scale, list string) (engine.Timings, error) {
	t := engine.DefaultTimings()
	factor, err := strconv.ParseFloat(scale, 64)
	if err != nil || factor < 0 || factor > 1000 {
		return t, settingsError(fmt.Sprintf("MSSQLSIM_TIME_SCALE is %q, want a factor from 0 to 1000", scale))
	}

	v := reflect.ValueOf(&t).Elem()
	for i := range v.NumField() {
		if d, ok := v.Field(i).Interface().(time.Duration); ok {
			v.Field(i).SetInt(max(int64(float64(d)*factor), int64(time.Millisecond)))
		}
	}

	return t, applyAssignments("MSSQLSIM_TIMINGS", list, &t)
}

// applyAssignments calls target.Set for each Name=value in a comma-separated list. A name alone means Name=true.
func applyAssignments(variable, list string, target interface {
	Set(name, value string) error
},
) error {
	for item := range strings.SplitSeq(list, ",") {
		item = strings.TrimSpace(item)
		if item == "" {
			continue
		}

		name, value, ok := strings.Cut(item, "=")
		if !ok {
			value = "true"
		}

		if err := target.Set(strings.TrimSpace(name), strings.TrimSpace(value)); err != nil {
			return settingsError(fmt.Sprintf("%s: %v", variable, err))
		}
	}

	return nil
}
