package arguments

import (
	"fmt"

	"github.com/spf13/pflag"
)

// Once makes the named flags refuse a second value. It is for flags that name an input of which a verb can use only
// one, such as a file. If the last value won, the first would be dropped without a warning.
func Once(flags *pflag.FlagSet, names ...string) {
	for _, name := range names {
		f := flags.Lookup(name)
		f.Value = &singleValue{Value: f.Value, flag: f}
	}
}

// singleValue wraps the value of a flag, and refuses to replace it once it is set.
type singleValue struct {
	pflag.Value
	flag *pflag.Flag
}

// Set accepts the same value again, because shell completion parses a command line twice.
func (o *singleValue) Set(text string) error {
	if o.flag.Changed && text != o.String() {
		return fmt.Errorf("it takes one value, and already has %q", o.String())
	}

	return o.Value.Set(text)
}
