// Package commitrule maintains the number of secondaries that each commit waits for (safety rules R14 to R19), so
// that the primary keeps working without the operator. It also lets a secondary step aside before a clean stop.
package commitrule
