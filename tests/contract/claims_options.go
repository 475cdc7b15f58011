//go:build !windows

package contract

import (
	"fmt"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// readOption reads the stored value of an option and the one in use, as "1 0".
func (b *Bench) readOption(name string) string {
	return b.Get(0,
		"SELECT CONCAT(CONVERT(bigint, value), N' ', CONVERT(bigint, "+
			"value_in_use)) FROM sys.configurations WHERE name = "+tsql.Literal(name))
}

// showAdvancedOptions turns on "show advanced options" on server 0. undo sets that option and the given ones to 0.
func (b *Bench) showAdvancedOptions(options ...string) (undo func()) {
	const show = "show advanced options"
	b.Do(0, tsql.Configure(show, 1), tsql.Reconfigure())

	return func() {
		for _, name := range append(options, show) {
			b.Try(0, tsql.Configure(name, 0))
		}

		b.Try(0, tsql.Reconfigure())
	}
}

// optionClaims returns the claims behind spec.serverSettings.
func optionClaims() []Claim {
	const dop, interval, fill = "max degree of parallelism", "recovery interval (min)", "fill factor (%)"

	return []Claim{
		{
			ID: "options-advanced",
			Says: "sys.configurations lists an advanced option that sp_configure does not know without show " +
				"advanced options (15123)",
			Source: messageCatalog,
			Try: func(b *Bench) Answer {
				listed := b.readOption(dop)
				r := b.Try(0, tsql.Configure(dop, 1))

				return holdsIf(listed != noRow && r.HasError(15123), "%s", r)
			},
		},
		{
			ID: "options-range",
			Says: "sp_configure refuses a value out of range (15129), but takes 0 for max worker threads, " +
				"whose minimum is 128",
			Source: "FG 7.9",
			Try: func(b *Bench) Answer {
				defer b.showAdvancedOptions()()
				low := b.Try(0, tsql.Configure("max worker threads", 5))
				automatic := b.Try(0, tsql.Configure("max worker threads", 0))

				return holdsIf(low.HasError(15129) && automatic.OK(), "%s; %s", low, automatic)
			},
		},
		{
			ID: "options-all-or-none",
			Says: "RECONFIGURE installs every pending value or none: a recovery interval above 60 is refused " +
				"(5807), stays stored, and holds back the others",
			Source: "FG 7.9",
			Try: func(b *Bench) Answer {
				defer b.showAdvancedOptions(dop, interval)()
				b.Do(
					0,
					tsql.Configure(dop, 0),
					tsql.Reconfigure(),
					tsql.Configure(dop, 1),
					tsql.Configure(interval, 61),
				)
				r := b.Try(0, tsql.Reconfigure())
				held := b.readOption(dop) + ", " + b.readOption(interval)
				b.Do(0, tsql.Configure(interval, 0), tsql.Reconfigure())
				got := fmt.Sprintf("%s, then %s", held, b.readOption(dop))

				return holdsIf(r.HasError(5807) && got == "1 0, 61 0, then 1 1", "%s; %s", r, got)
			},
		},
		{
			ID:     "options-restart",
			Says:   "A value of an option that is not dynamic, such as fill factor, is in use only after a restart",
			Source: "FG 7.9",
			Try: func(b *Bench) Answer {
				undo := b.showAdvancedOptions(fill)
				b.Do(0, tsql.Configure(fill, 80), tsql.Reconfigure())
				before := b.readOption(fill)
				b.Restart(0)
				after := b.readOption(fill)
				undo()
				b.Restart(0)

				return holdsIf(before == "80 0" && after == "80 80", "%s, then %s", before, after)
			},
		},
		{
			ID:     "options-linux",
			Says:   "sp_configure refuses an option that Linux does not support, such as xp_cmdshell (15392)",
			Source: "FG 7.9",
			Try: func(b *Bench) Answer {
				defer b.showAdvancedOptions("xp_cmdshell")()
				r := b.Try(0, tsql.Configure("xp_cmdshell", 1))

				return holdsIf(r.HasError(15392), "%s", r)
			},
		},
	}
}
