package initscript

import (
	"encoding/json"
	"slices"
	"testing"
)

// The owner of a database can write any text in the place of its record.
func FuzzParse_AcceptsExactlyTheRecordsThatARunCanWrite(f *testing.F) {
	f.Add(`{"run":"a","digests":["1","2"],"started":2,"ended":1,"created":"x","triggers":["t"]}`)
	f.Add(`{"run":"a","digests":["1"],"started":1,"ended":1,"open":true}`)
	f.Add(`{"run":"a","digests":["1"],"started":2,"ended":2}`)
	f.Add(`{"run":"a","digests":["1"],"started":0,"ended":1}`)
	f.Add(`{"run":"a","ended":-1}`)
	f.Add(`null`)

	f.Fuzz(func(t *testing.T, text string) {
		var written Record
		isJSON := json.Unmarshal([]byte(text), &written) == nil
		named := written.Run != "" && len(written.Run) <= maxRunLength
		inOrder := slices.IsSorted([]int{0, written.Ended, written.Started, len(written.Digests), MaxScripts})

		record := Parse(text)
		if want := isJSON && named && inOrder; (record != nil) != want {
			t.Fatalf("%q: accepted is %t", text, record != nil)
		}

		if record == nil {
			return
		}

		if again := Parse(record.String()); again == nil || again.String() != written.String() {
			t.Errorf("%q is %s, and after it was written again %v", text, record, again)
		}
	})
}
