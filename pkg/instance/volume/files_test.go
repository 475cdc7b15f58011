//go:build linux

package volume

import (
	"errors"
	"testing"
)

func TestUpdate_NamesTheFileThatCannotBeWritten(t *testing.T) {
	t.Parallel()

	files, err := OpenInMemory(nil, func(string, []byte) error { return errors.New("the disk is full") }, "uid-1")
	if err != nil {
		t.Fatal(err)
	}

	_, stateErr := files.State.Update(func(*State) {})
	objectsErr := files.Objects.Update(func(*Objects) {})

	for name, err := range map[string]error{StateFileName: stateErr, ObjectsFileName: objectsErr} {
		if want := "write " + name + ": the disk is full"; err == nil || err.Error() != want {
			t.Errorf("got the error %v, want %q", err, want)
		}
	}
}
