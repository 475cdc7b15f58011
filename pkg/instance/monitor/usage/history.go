package usage

import (
	"cmp"
	"slices"
	"time"
)

const (
	// shortestHistory is how long a volume must have been measured before it has a rate.
	shortestHistory = 30 * time.Second
	// longestHistory has a whole day in each third, so that a workload that pauses at night counts as steady.
	longestHistory = 72 * time.Hour
	// minSamples is how many samples a window needs. Between two samples, a single step looks like steady growth.
	minSamples = 6
	// maxForecastWindows is how many lengths of a window a forecast may look ahead: a busy minute says
	// nothing about next week.
	maxForecastWindows = 24
	// resolution is the age of a sample divided by the largest distance to its neighbors. It bounds a
	// history to about 600 samples.
	resolution = 32
)

type sample struct {
	at   time.Duration
	used int64
}

// history holds the used bytes of one volume, oldest first. The zero value is empty.
type history []sample

// addSample appends a measurement, and keeps the history small. It drops the samples that are older than
// longestHistory, and thins out the rest: the older the samples, the wider the gaps between them.
func (h *history) addSample(now time.Duration, used int64) {
	all := slices.Concat(*h, history{{at: now, used: used}})
	for len(all) > 1 && now-all[1].at >= longestHistory {
		all = all[1:]
	}

	// The first and the last sample always stay. Any other stays if dropping it would leave too large a gap.
	kept := all[:1]

	for i := 1; i < len(all); i++ {
		if i < len(all)-1 {
			next := all[i+1]

			gapWithout := next.at - kept[len(kept)-1].at
			if gapWithout <= (now-next.at)/resolution {
				continue
			}
		}

		kept = append(kept, all[i])
	}

	*h = kept
}

// usedAt returns the used bytes at a time, interpolated between the samples. Outside the history it uses
// the nearest one.
func (h history) usedAt(t time.Duration) float64 {
	i, _ := slices.BinarySearchFunc(h, t, func(s sample, t time.Duration) int { return cmp.Compare(s.at, t) })
	if i == 0 || i == len(h) {
		return float64(h[min(i, len(h)-1)].used)
	}

	before := h[i-1]
	after := h[i]

	return float64(before.used) + float64(after.used-before.used)*float64(t-before.at)/float64(after.at-before.at)
}

// growthRate returns how many bytes a second the volume gains, or 0 if it does not fill steadily. It tries ever longer
// windows of the history. It takes the first window whose rate would fill the volume within maxForecastWindows lengths
// of that window.
func (h history) growthRate(availableBytes int64) float64 {
	if len(h) == 0 {
		return 0
	}

	now := h[len(h)-1].at

	longestWindow := min(now-h[0].at, longestHistory)
	if longestWindow < shortestHistory {
		return 0
	}

	for window := shortestHistory; ; window *= 2 {
		window = min(window, longestWindow)
		rate := h.sustainedRate(now, window)

		fillsWithinForecast := rate > 0 && float64(availableBytes) <= rate*maxForecastWindows*window.Seconds()
		if fillsWithinForecast {
			timeLeft := time.Duration(float64(availableBytes) / rate * float64(time.Second))
			// Check that the growth has not stopped. Look back as far as the forecast looks ahead: in that time, the
			// volume must have gained at least a tenth of the space that is left.
			if timeLeft < window && h.usedAt(now)-h.usedAt(now-timeLeft) < float64(availableBytes)/10 {
				return 0
			}

			return rate
		}

		if window == longestWindow {
			return 0
		}
	}
}

// sustainedRate returns the bytes a second that the volume has gained steadily in the window that ends now. If the
// growth was uneven, it returns the rate of the slowest part. Thus one large file, or a load that has ended, does not
// count as a trend.
func (h history) sustainedRate(now, window time.Duration) float64 {
	if len(h) < minSamples || now-h[len(h)-minSamples].at > window {
		return 0 // the window has too few samples
	}

	var gainPerSixth [6]float64

	var gainPerThird [3]float64
	part := window / 6
	for i := range gainPerSixth {
		end := now - time.Duration(i)*part
		gainPerSixth[i] = h.usedAt(end) - h.usedAt(end-part)
		gainPerThird[i/2] += gainPerSixth[i]
	}

	isUneven := slices.Min(gainPerThird[:]) <= slices.Max(gainPerThird[:])/3
	if isUneven {
		return max(slices.Min(gainPerSixth[:]), 0) / part.Seconds()
	}

	return h.fitSlope(now, window)
}

// fitSlope returns the slope, in bytes a second, of a least-squares line through the window that ends now. That also
// finds the mean rate of files that grow in large increments.
func (h history) fitSlope(now, window time.Duration) float64 {
	const half = 30 // points on each side of the middle
	var sum, squares float64
	for i := -half; i <= half; i++ {
		offset := window / 2 * time.Duration(i) / half
		sum += offset.Seconds() * (h.usedAt(now-window/2+offset) - h.usedAt(now))
		squares += offset.Seconds() * offset.Seconds()
	}

	return sum / squares
}
