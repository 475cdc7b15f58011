package arguments

import (
	"fmt"

	"github.com/spf13/pflag"
)

// Once makes flags refuse a second value. It is for a flag that names input of which a verb can use only
// one, such as a file:
// if the last value won, the first would be dropped without a word.
func Once(flags *pflag.FlagSet, names ...string) {
	for _, name := range names {
		f := flags.Lookup(name)
		f.Value = &singleValue{Value: f.Value, flag: f}
	}
}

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
