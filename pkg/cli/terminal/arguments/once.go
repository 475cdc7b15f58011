package arguments

import (
	"fmt"

	"github.com/spf13/pflag"
)

// Once makes a flag refuse a second value. It is for flags that name an input of which a verb can use only one, such as
// a file. If the last value won, the first would be dropped without a warning.
func Once(flag *pflag.Flag) {
	flag.Value = &singleValue{Value: flag.Value, flag: flag}
}

// singleValue wraps the value of a flag, and refuses to replace it once it is set.
type singleValue struct {
	pflag.Value
	flag *pflag.Flag
	// given is the value as it was typed. The wrapped value can spell it differently.
	given string
}

// Set stores the flag's value, and fails if the flag already has a different one. The same value is accepted again,
// because shell completion parses a command line twice.
func (v *singleValue) Set(text string) error {
	if v.flag.Changed && text != v.given {
		return fmt.Errorf("it takes one value, and already has %q", v.given)
	}

	v.given = text

	return v.Value.Set(text)
}
