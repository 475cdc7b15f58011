package settings

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// showAdvanced is the option without which sp_configure does not know the advanced ones.
const showAdvanced = "show advanced options"

// pass is one comparison of a server with the spec, and the changes that follow from it.
type pass struct {
	conn   mssql.Conn
	record record
	// save makes a record durable.
	save func(record) error
	// refused holds the server's answers to changes that are not tried again for now.
	refused map[change]string
	// onSet is told of each value that was set.
	onSet func(option string, before, now int64)

	options map[string]option
}

// reconcileOptions returns the settings that are not in use. An error means that the server's state is unknown.
func (s *pass) reconcileOptions(ctx context.Context, spec map[string]int32) ([]ag.IgnoredSetting, error) {
	p, err := s.readAndPlan(ctx, spec)
	if err != nil {
		return nil, err
	}

	foreign := p.findPendingUserOptions(s.options)
	due := slices.DeleteFunc(slices.Clone(p.changes), func(c change) bool { return s.refused[c] != "" })
	if len(foreign) == 0 && (len(due) > 0 || s.record.Shows) {
		if err := s.applyAll(ctx, due); err != nil {
			return nil, err
		}

		if p, err = s.readAndPlan(ctx, spec); err != nil {
			return nil, err
		}
	}

	for _, c := range p.changes {
		o := s.options[c.key]
		left := ag.IgnoredSetting{Name: o.name, Cause: ag.SettingRefused, Value: o.inUse, Detail: s.refused[c]}
		switch {
		case left.Detail != "":
		case len(foreign) > 0:
			left.Cause = ag.SettingBlocked
			left.Detail = strings.Join(foreign[:min(len(foreign), 3)], ", ")
		default:
			left.Detail = "the server has accepted the value, but does not use it"
			s.refused[c] = left.Detail
		}

		p.ignored = append(p.ignored, left)
	}

	slices.SortFunc(p.ignored, func(a, b ag.IgnoredSetting) int { return strings.Compare(a.Name, b.Name) })

	return p.ignored, nil
}

// readAndPlan reads the options, and records what it finds finished.
func (s *pass) readAndPlan(ctx context.Context, spec map[string]int32) (plan, error) {
	results, err := s.conn.Query(ctx, tsql.Options())
	if err != nil {
		return plan{}, err
	}

	if len(results) != 1 || len(results[0].Rows) == 0 {
		return plan{}, errors.New("the server lists no options")
	}

	s.options = map[string]option{}
	for _, row := range results[0].All() {
		o := option{
			name:     strings.TrimSpace(row.Text(tsql.OptionName)),
			value:    row.Int(tsql.OptionValue),
			inUse:    row.Int(tsql.OptionInUse),
			min:      row.Int(tsql.OptionMinimum),
			max:      row.Int(tsql.OptionMaximum),
			dynamic:  row.Bool(tsql.OptionDynamic),
			advanced: row.Bool(tsql.OptionAdvanced),
		}
		s.options[config.OptionKey(o.name)] = o
	}

	p := newPlan(spec, s.options, s.record.Options)
	s.record.Options = p.entries

	return p, s.save(s.record)
}

// applyAll makes the changes one by one, so that a value that the server refuses keeps no other from being used.
func (s *pass) applyAll(ctx context.Context, changes []change) error {
	if slices.ContainsFunc(changes, func(c change) bool { return s.options[c.key].advanced }) &&
		s.options[showAdvanced].inUse == 0 {
		s.record.Shows = true
		if err := s.save(s.record); err != nil {
			return err
		}

		// If the server refuses, it refuses each change too, and that is reported.
		if _, err := s.setOption(ctx, s.options[showAdvanced].name, 1, 0); err != nil {
			return err
		}
	}

	for _, c := range changes {
		if err := s.applyChange(ctx, c); err != nil {
			return err
		}
	}

	if !s.record.Shows {
		return nil
	}

	_, err := s.setOption(ctx, s.options[showAdvanced].name, 0, 0)
	s.record.Shows = err != nil

	return err
}

// applyChange makes one change. It records the attempt first, so that the next run can tell the value from a person's.
func (s *pass) applyChange(ctx context.Context, c change) error {
	o := s.options[c.key]
	e, recorded := s.record.Options[c.key]

	earlier := o.value
	if o.isPending() {
		earlier = o.inUse
	}

	if !recorded {
		e = entry{Before: earlier, Set: earlier}
	}

	e.Trying = &c.value

	s.record.Options[c.key] = e
	if err := s.save(s.record); err != nil {
		return err
	}

	refusal, err := s.setOption(ctx, o.name, c.value, earlier)
	switch {
	case err != nil:
		return err
	case refusal != "":
		s.refused[c] = refusal
	default:
		s.onSet(o.name, earlier, c.value)
	}

	return nil
}

// setOption sets an option, and returns the server's message if it refuses the value. Then the option has
// the value earlier again: a refused value that stays stored makes every later RECONFIGURE fail, and is
// used unchecked from the next start.
func (s *pass) setOption(ctx context.Context, name string, value, earlier int64) (refusal string, _ error) {
	if err := s.conn.Exec(ctx, tsql.Configure(name, value)); err != nil {
		return splitRefusal(err)
	}

	refusal, err := splitRefusal(s.conn.Exec(ctx, tsql.Reconfigure()))
	if refusal == "" {
		return "", err
	}

	return refusal, s.conn.Exec(ctx, tsql.Configure(name, earlier))
}

// splitRefusal returns the text of an error that the server has answered, and any other error as it is.
func splitRefusal(err error) (string, error) {
	if e := mssql.AsError(err); e != nil && e.Kind == ag.ErrMsg {
		return fmt.Sprintf("%.200s (Msg %d)", e.Message, e.Number), nil
	}

	return "", err
}
