package engine

import (
	"errors"
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"time"
)

// Set changes a reading by its name, which is compared without case.
func (r *Readings) Set(name, value string) error {
	return setNamed(reflect.ValueOf(r).Elem(), name, value)
}

// Set changes a time by its name, which is compared without case.
func (t *Timings) Set(name, value string) error {
	return setNamed(reflect.ValueOf(t).Elem(), name, value)
}

// Set changes a value by its name, which is compared without case.
func (o *Observed) Set(name, value string) error {
	return setNamed(reflect.ValueOf(o).Elem(), name, value)
}

func setNamed(fields reflect.Value, name, value string) error {
	f := fields.FieldByNameFunc(func(s string) bool { return strings.EqualFold(s, name) })
	if !f.IsValid() {
		return fmt.Errorf("there is no %q", name)
	}

	if err := setField(f, value); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}

	return nil
}

func setField(f reflect.Value, value string) error {
	switch x := f.Addr().Interface().(type) {
	case *bool:
		b, err := strconv.ParseBool(value)
		*x = b

		return err
	case *int, *Percent:
		n, err := strconv.ParseUint(value, 10, 31)
		f.SetInt(int64(n))

		return err
	case *time.Duration:
		d, err := time.ParseDuration(value)
		*x = d

		return err
	case *PlannedMode:
		n, err := parseChoice(value, "inplace", "sticky")
		*x = PlannedMode(n)

		return err
	case *JoinRole:
		n, err := parseChoice(value, "secondary", "resolving")
		*x = JoinRole(n)

		return err
	default:
		return errors.New("cannot be set")
	}
}

// parseChoice returns the index of a value among the names. The value may also be the index itself.
func parseChoice(value string, names ...string) (uint8, error) {
	for i, n := range names {
		if strings.EqualFold(value, n) || value == strconv.Itoa(i) {
			return uint8(i), nil //nolint:gosec // two names
		}
	}

	return 0, fmt.Errorf("%q is none of %s", value, strings.Join(names, ", "))
}
