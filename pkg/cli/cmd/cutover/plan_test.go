package cutover

import "testing"

func TestIsEarlierSecond_ComparesMomentsAndNotTexts(t *testing.T) {
	t.Parallel()

	// The clock goes back between these two.
	const summer, winter = "2026-10-25T02:50:00+02:00", "2026-10-25T02:10:00+01:00"

	if !isEarlierSecond(summer, winter) {
		t.Errorf("%s is not earlier than %s", summer, winter)
	}

	if isEarlierSecond(winter, summer) {
		t.Errorf("%s is earlier than %s", winter, summer)
	}

	if isEarlierSecond("2026-10-25T01:10:00.1Z", "2026-10-25T01:10:00.9Z") {
		t.Error("a fraction of a second counts")
	}
}
