package usage

import (
	"math"
	"testing"
	"time"
)

const (
	mib = int64(1) << 20
	gib = int64(1) << 30
)

// shape gives the bytes that a workload has added after some time.
type shape func(time.Duration) int64

func steady(perHour int64) shape {
	return func(t time.Duration) int64 { return int64(float64(perHour) * t.Hours()) }
}

func steps(size int64, every time.Duration) shape {
	return func(t time.Duration) int64 { return size * int64(t/every) }
}

// between runs the shape only from begin to end.
func (s shape) between(begin, end time.Duration) shape {
	return func(t time.Duration) int64 { return s(min(max(t, begin), end) - begin) }
}

func (s shape) plus(other shape) shape {
	return func(t time.Duration) int64 { return s(t) + other(t) }
}

// play measures a shape up to the time end, and passes each rate from the time begin on to check.
func play(
	s shape,
	every, begin, end time.Duration,
	available int64,
	check func(at time.Duration, rate float64),
) history {
	var h history
	for at := time.Duration(0); at <= end; at += every {
		h.addSample(at, 5*gib+s(at))

		if at >= begin {
			check(at, h.growthRate(available))
		}
	}

	return h
}

func TestRate(t *testing.T) {
	t.Parallel()
	const s, m, h = time.Second, time.Minute, time.Hour

	errorLog := steady(mib)
	officeHours := shape(func(t time.Duration) int64 {
		return steady(3 * gib)(t.Truncate(24*h)/3 + min(t%(24*h), 8*h))
	})
	for name, c := range map[string]struct {
		shape             shape
		every, begin, end time.Duration
		available         int64
		// perHour must be met within 15% at each measurement from begin to end.
		perHour int64
	}{
		"a steady writer": {
			shape:     steady(gib),
			every:     30 * s,
			begin:     h,
			end:       3 * h,
			available: 9 * gib,
			perHour:   gib,
		},
		"a fast one, soon after a start": {
			shape:     steady(36 * gib),
			every:     5 * s,
			begin:     30 * s,
			end:       3 * m,
			available: gib,
			perHour:   36 * gib,
		},
		"autogrowth of 64 MiB": {
			shape:     steps(64*mib, 4*m).plus(errorLog),
			every:     30 * s,
			begin:     h,
			end:       3 * h,
			available: 9 * gib,
			perHour:   960 * mib,
		},
		"large steps, few left": {
			shape:     steps(gib, 20*m).plus(errorLog),
			every:     30 * s,
			begin:     3 * h,
			end:       5 * h,
			available: 3 * gib,
			perHour:   3 * gib,
		},
		"a load after a calm hour": {
			shape:     steady(360*gib).between(h, 2*h).plus(errorLog),
			every:     5 * s,
			begin:     h + 40*s,
			end:       h + 3*m,
			available: 20 * gib,
			perHour:   360 * gib,
		},
		"office hours": {
			shape:     officeHours,
			every:     20 * m,
			begin:     72 * h,
			end:       120 * h,
			available: 900 * gib,
			perHour:   gib,
		},
		"one large file beside a writer": {
			shape:     steady(gib).plus(steps(20*gib, 2*h)),
			every:     30 * s,
			begin:     h,
			end:       3 * h,
			available: 9 * gib,
			perHour:   gib,
		},
		"one large file": {
			shape:     steps(20*gib, h).plus(errorLog),
			every:     30 * s,
			begin:     0,
			end:       110 * m,
			available: 2 * gib,
			perHour:   0,
		},
		"a load that has ended": {
			shape:     steady(60*gib).between(0, h).plus(errorLog),
			every:     30 * s,
			begin:     h + 3*m,
			end:       3 * h,
			available: 2 * gib,
			perHour:   0,
		},
		"a busy minute on a large disk": {
			shape:     steady(36*gib).between(10*m, 11*m),
			every:     5 * s,
			begin:     0,
			end:       20 * m,
			available: 500 * gib,
			perHour:   0,
		},
		"files that are deleted": {
			shape:     steady(-gib),
			every:     30 * s,
			begin:     0,
			end:       h,
			available: gib,
			perHour:   0,
		},
		"too short to tell": {
			shape:     steady(360 * gib),
			every:     5 * s,
			begin:     0,
			end:       25 * s,
			available: gib,
			perHour:   0,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			play(c.shape, c.every, c.begin, c.end, c.available, func(at time.Duration, rate float64) {
				if got := rate * 3600; math.Abs(got-float64(c.perHour)) > 0.15*float64(c.perHour) {
					t.Fatalf("after %s: %.0f MiB an hour, want %d", at, got/float64(mib), c.perHour/mib)
				}
			})
		})
	}
}

func TestHistory_StaysSmall(t *testing.T) {
	t.Parallel()

	const end = 100 * time.Hour
	h := play(steady(gib), 3*time.Minute, end+1, end, gib, nil)
	if age := end - h[0].at; len(h) > 300 || age < longestHistory || age > longestHistory+3*time.Hour {
		t.Errorf("%d samples, the oldest is %s old", len(h), age)
	}
}
