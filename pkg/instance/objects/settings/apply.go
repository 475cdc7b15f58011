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
	// onSet is called for each value that was set.
	onSet func(option string, before, now int64)

	options map[string]option
}

// reconcileOptions applies the spec to the server, and returns the settings that are still not in use. An error means
// that the server's state is unknown.
func (s *pass) reconcileOptions(ctx context.Context, spec map[string]int32) ([]ag.IgnoredSetting, error) {
	planned, err := s.readAndPlan(ctx, spec)
	if err != nil {
		return nil, err
	}

	// RECONFIGURE would also install the values that a user has left pending, so nothing is changed while
	// there are any.
	pendingByUser := planned.findPendingUserOptions(s.options)
	due := slices.DeleteFunc(slices.Clone(planned.changes), func(wanted change) bool { return s.refused[wanted] != "" })
	if len(pendingByUser) == 0 && (len(due) > 0 || s.record.Shows) {
		if err := s.applyAll(ctx, due); err != nil {
			return nil, err
		}

		if planned, err = s.readAndPlan(ctx, spec); err != nil {
			return nil, err
		}
	}

	for _, wanted := range planned.changes {
		current := s.options[wanted.key]
		unapplied := ag.IgnoredSetting{
			Name:   current.name,
			Cause:  ag.SettingRefused,
			Value:  current.inUse,
			Detail: s.refused[wanted],
		}
		switch {
		case unapplied.Detail != "": // the server has refused the value
		case len(pendingByUser) > 0:
			unapplied.Cause = ag.SettingBlocked
			unapplied.Detail = strings.Join(pendingByUser[:min(len(pendingByUser), 3)], ", ")
		default:
			unapplied.Detail = "the server has accepted the value, but does not use it"
			s.refused[wanted] = unapplied.Detail
		}

		planned.ignored = append(planned.ignored, unapplied)
	}

	slices.SortFunc(planned.ignored, func(a, b ag.IgnoredSetting) int { return strings.Compare(a.Name, b.Name) })

	return planned.ignored, nil
}

// readAndPlan reads the server's options and plans the changes. It saves the record without the work that it finds
// finished.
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
		current := option{
			name:     strings.TrimSpace(row.Text(tsql.OptionName)),
			value:    row.Int(tsql.OptionValue),
			inUse:    row.Int(tsql.OptionInUse),
			min:      row.Int(tsql.OptionMinimum),
			max:      row.Int(tsql.OptionMaximum),
			dynamic:  row.Bool(tsql.OptionDynamic),
			advanced: row.Bool(tsql.OptionAdvanced),
		}
		s.options[config.OptionKey(current.name)] = current
	}

	planned := newPlan(spec, s.options, s.record.Options)
	s.record.Options = planned.entries

	return planned, s.save(s.record)
}

// applyAll makes the changes one by one, so that a value that the server refuses keeps no other from being used.
func (s *pass) applyAll(ctx context.Context, changes []change) error {
	hasAdvanced := slices.ContainsFunc(changes, func(c change) bool { return s.options[c.key].advanced })
	if hasAdvanced && s.options[showAdvanced].inUse == 0 {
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

// applyChange makes one change. It records the attempt first, so that the next run can distinguish the value from one
// that a user has set.
func (s *pass) applyChange(ctx context.Context, wanted change) error {
	current := s.options[wanted.key]
	recordEntry, recorded := s.record.Options[wanted.key]

	earlier := current.value
	if current.isPending() {
		earlier = current.inUse
	}

	if !recorded {
		recordEntry = entry{Before: earlier, Set: earlier}
	}

	recordEntry.Trying = &wanted.value

	s.record.Options[wanted.key] = recordEntry
	if err := s.save(s.record); err != nil {
		return err
	}

	refusal, err := s.setOption(ctx, current.name, wanted.value, earlier)
	switch {
	case err != nil:
		return err
	case refusal != "":
		s.refused[wanted] = refusal
	default:
		s.onSet(current.name, earlier, wanted.value)
	}

	return nil
}

// setOption sets an option, and returns the server's message if it refuses the value. It then sets the option back to
// earlier, because a refused value that stays stored makes every later RECONFIGURE fail, and is used unchecked from the
// next start.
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

// splitRefusal returns the message if err is a refusal by SQL Server, and returns any other error unchanged.
func splitRefusal(err error) (string, error) {
	if e := mssql.AsError(err); e != nil && e.Kind == ag.ErrMsg {
		return fmt.Sprintf("%.200s (Msg %d)", e.Message, e.Number), nil
	}

	return "", err
}
