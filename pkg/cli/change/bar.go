package change

import (
	"fmt"
	"strings"
)

// barWidth is the number of characters of a progress bar.
const barWidth = 20

// Bar returns a progress bar with its percentage, for a step on a terminal.
func (p *Progress) Bar(percent int) string {
	percent = min(max(percent, 0), 100)
	filled := percent * barWidth / 100

	return p.call.Streams.Plain(fmt.Sprintf(
		"%s%s %d%%", strings.Repeat("█", filled), strings.Repeat("░", barWidth-filled), percent,
	))
}
