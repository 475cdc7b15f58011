package arguments

import (
	"strings"

	"github.com/spf13/pflag"
)

// OfFlag turns a parsed flag back into command-line arguments, such as --name=value, under the given name. A list
// yields one argument for each value.
func OfFlag(name string, flag *pflag.Flag) (args []string) {
	values := ValuesOf(flag)
	if flag.Value.Type() == "stringToString" { // A map prints itself in brackets.
		values[0] = strings.Trim(values[0], "[]")
	}

	// An empty list differs from a flag that is not set.
	if len(values) == 0 {
		values = []string{""}
	}

	for _, value := range values {
		// NoOptDefVal is what the flag means without a value, such as "true" for a switch.
		if value == flag.NoOptDefVal && value != "" {
			args = append(args, "--"+name)
		} else {
			args = append(args, "--"+name+"="+value)
		}
	}

	return args
}

// ValuesOf returns each value of a flag that takes a list, or the one value of any other flag.
func ValuesOf(flag *pflag.Flag) []string {
	if list, ok := flag.Value.(pflag.SliceValue); ok {
		return list.GetSlice()
	}

	return []string{flag.Value.String()}
}
