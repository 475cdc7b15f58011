// Package humanize formats sizes, times and lists for people. Formats that programs read stay with their readers.
// It uses only the standard library, so pure packages may import it.
package humanize

import "fmt"

// Size formats a number of bytes: 512B, 12KB, 1.2GB. As in SQL Server, each unit is 1024 of the one before.
func Size(bytes int64) string {
	units := []string{"B", "KB", "MB", "GB", "TB"}

	n := float64(bytes)
	i := 0
	for n >= 1000 && i < len(units)-1 {
		n = n / 1024
		i = i + 1
	}

	if i == 0 || n >= 10 {
		return fmt.Sprintf("%.0f%s", n, units[i])
	}

	return fmt.Sprintf("%.1f%s", n, units[i])
}

// PartOfSize formats a part and a total: "512GB / 1.8TB".
func PartOfSize(part, whole int64) string { return Size(part) + " / " + Size(whole) }
