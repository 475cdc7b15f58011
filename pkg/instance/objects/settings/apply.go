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
	// refusals holds the server's answers to changes that are not tried again for now.
	refusals map[change]string
	// onSet is called for each value that was set.
	onSet func(option string, before, now int64)

	options map[string]option
}

// reconcileOptions sets the server's sp_configure options to the values in the spec. It returns the settings that are
// still not in use, each with its cause. An error means that the server's state is unknown.
func (p *pass) reconcileOptions(ctx context.Context, spec map[string]int32) ([]ag.IgnoredSetting, error) {
	planned, err := p.readAndPlan(ctx, spec)
	if err != nil {
		return nil, err
	}

	// RECONFIGURE would also install the values that a user has left pending, so nothing is changed while
	// there are any.
	pendingByUser := planned.findPendingUserOptions(p.options)
	due := slices.DeleteFunc(slices.Clone(planned.changes), func(wanted change) bool {
		return p.refusals[wanted] != ""
	})
	// record.Shows means that an earlier pass may have left "show advanced options" on. applyAll turns it off.
	if len(pendingByUser) == 0 && (len(due) > 0 || p.record.Shows) {
		if err := p.applyAll(ctx, due); err != nil {
			return nil, err
		}

		if planned, err = p.readAndPlan(ctx, spec); err != nil {
			return nil, err
		}
	}

	// Each change that is still planned has not taken effect. Report why.
	for _, wanted := range planned.changes {
		current := p.options[wanted.key]
		unapplied := ag.IgnoredSetting{
			Name:   current.name,
			Cause:  ag.SettingRefused,
			Value:  current.inUse,
			Detail: p.refusals[wanted],
		}
		switch {
		case unapplied.Detail != "": // the server has refused the value
		case len(pendingByUser) > 0:
			unapplied.Cause = ag.SettingBlocked
			unapplied.Detail = strings.Join(pendingByUser[:min(len(pendingByUser), 3)], ", ")
		default:
			unapplied.Detail = "the server has accepted the value, but does not use it"
			p.refusals[wanted] = unapplied.Detail
		}

		planned.ignored = append(planned.ignored, unapplied)
	}

	slices.SortFunc(planned.ignored, func(a, b ag.IgnoredSetting) int { return strings.Compare(a.Name, b.Name) })

	return planned.ignored, nil
}

// readAndPlan reads the server's options, and plans the changes that the spec demands. It also updates the stored
// record of what the operator has set, and removes the entries that are no longer needed.
func (p *pass) readAndPlan(ctx context.Context, spec map[string]int32) (plan, error) {
	results, err := p.conn.Query(ctx, tsql.Options())
	if err != nil {
		return plan{}, err
	}

	if len(results) != 1 || len(results[0].Rows) == 0 {
		return plan{}, errors.New("the server lists no options")
	}

	p.options = map[string]option{}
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
		p.options[config.OptionKey(current.name)] = current
	}

	planned := newPlan(spec, p.options, p.record.Options)
	p.record.Options = planned.entries

	return planned, p.save(p.record)
}

// applyAll makes the changes one by one, so that a refused value does not block the others. Advanced options can be set
// only while "show advanced options" is on, so it turns that on meanwhile if necessary.
func (p *pass) applyAll(ctx context.Context, changes []change) error {
	hasAdvanced := slices.ContainsFunc(changes, func(c change) bool { return p.options[c.key].advanced })
	if hasAdvanced && p.options[showAdvanced].inUse == 0 {
		// Record this first (Shows), so that the option is turned off again even after an interruption.
		p.record.Shows = true
		if err := p.save(p.record); err != nil {
			return err
		}

		// If the server refuses, it refuses each change too, and that is reported.
		if _, err := p.setOption(ctx, p.options[showAdvanced].name, 1, 0); err != nil {
			return err
		}
	}

	for _, c := range changes {
		if err := p.applyChange(ctx, c); err != nil {
			return err
		}
	}

	if !p.record.Shows {
		return nil
	}

	_, err := p.setOption(ctx, p.options[showAdvanced].name, 0, 0)
	p.record.Shows = err != nil

	return err
}

// applyChange sets one option, and remembers if the server refuses the value. It records the attempt on disk first, so
// that after a crash the value is not mistaken for one that a user has set.
func (p *pass) applyChange(ctx context.Context, wanted change) error {
	current := p.options[wanted.key]
	recordEntry, recorded := p.record.Options[wanted.key]

	// A pending value still waits for RECONFIGURE, so the value in use counts as the previous one.
	previousValue := current.value
	if current.isPending() {
		previousValue = current.inUse
	}

	if !recorded {
		recordEntry = entry{Before: previousValue, Set: previousValue}
	}

	recordEntry.Trying = &wanted.value

	p.record.Options[wanted.key] = recordEntry
	if err := p.save(p.record); err != nil {
		return err
	}

	refusal, err := p.setOption(ctx, current.name, wanted.value, previousValue)
	switch {
	case err != nil:
		return err
	case refusal != "":
		p.refusals[wanted] = refusal
	default:
		p.onSet(current.name, previousValue, wanted.value)
	}

	return nil
}

// setOption sets an option and runs RECONFIGURE. If the server refuses the value, it returns the server's message and
// restores fallbackValue. A refused value must not stay stored: every later RECONFIGURE would fail, and the next start
// would use it unchecked.
func (p *pass) setOption(ctx context.Context, name string, value, fallbackValue int64) (refusal string, _ error) {
	if err := p.conn.Exec(ctx, tsql.Configure(name, value)); err != nil {
		return splitRefusal(err)
	}

	refusal, err := splitRefusal(p.conn.Exec(ctx, tsql.Reconfigure()))
	if refusal == "" {
		return "", err
	}

	return refusal, p.conn.Exec(ctx, tsql.Configure(name, fallbackValue))
}

// splitRefusal returns the message if err is a refusal by SQL Server, and returns any other error unchanged.
func splitRefusal(err error) (string, error) {
	if e := mssql.AsError(err); e != nil && e.Kind == ag.ErrMsg {
		return fmt.Sprintf("%.200s (Msg %d)", e.Message, e.Number), nil
	}

	return "", err
}
