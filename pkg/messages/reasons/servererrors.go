package reasons

import (
	"regexp"
	"slices"
	"strconv"
)

// serverErrorForm matches a number alone, and the ways in which tools, the error log and Microsoft's pages print one.
var serverErrorForm = regexp.MustCompile(
	`(?i)^\s*(?:(\d{1,9})\s*$|(?:msg|error(?: number| code)?|mssqlserver|\[?failed sql)[\s:_(]*(\d{1,9})(?:[\s,:.)]|$))`,
)

// ServerErrorNumber reads the number from "976", "Msg 976", "Msg 976, Level 14, State 1" or "Error: 976", and from
// Flyway's "Error Code : 976" and Liquibase's "[Failed SQL: (976) …".
func ServerErrorNumber(text string) (int, bool) {
	m := serverErrorForm.FindStringSubmatch(text)
	if m == nil {
		return 0, false
	}

	n, err := strconv.Atoi(m[1] + m[2]) // only one of the two groups has matched

	return n, err == nil
}

// ServerError returns the explanation of an error number of SQL Server, if there is one. These explanations are kept
// apart from the project's own, because a number of Microsoft's can equal the digits of an MSSQL code.
func ServerError(number int) (Entry, bool) {
	all := ServerErrors()
	if i := slices.IndexFunc(all, func(e Entry) bool { return e.Code == serverErrorCode(number) }); i >= 0 {
		return all[i], true
	}

	return Entry{}, false
}

func serverErrorCode(number int) string { return "Msg " + strconv.Itoa(number) }
