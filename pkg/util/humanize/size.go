// Package humanize formats sizes, times and lists for people. Formats that programs read stay with their readers.
// It uses only the standard library, so pure packages may import it.
package humanize

import "fmt"

// Size formats a number of bytes: 512B, 12KB, 1.2GB. As in SQL Server, each unit is 1024 of the one before.
func Size(bytes int64) string {
	units := []string{"B", "KB", "MB", "GB", "TB"}

	amount := float64(bytes)
	unit := 0

	// The next unit begins at 1000, so that a number has no more than three digits.
	for amount >= 1000 && unit < len(units)-1 {
		amount /= 1024
		unit++
	}

	if unit == 0 || amount >= 10 {
		return fmt.Sprintf("%.0f%s", amount, units[unit])
	}

	return fmt.Sprintf("%.1f%s", amount, units[unit])
}

// PartOfSize formats a part and a total: "512GB / 1.8TB".
func PartOfSize(part, whole int64) string { return Size(part) + " / " + Size(whole) }
