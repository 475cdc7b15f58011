package filekind

import (
	"bytes"
	"slices"
	"testing"
)

// tapeBlock returns the header of a first block with some content, and with the checksum that fits.
func tapeBlock(content []byte) []byte {
	block := make([]byte, blockHeader)
	copy(block[:blockHeader-2], "TAPE"+string(content))

	for i, b := range block[:blockHeader-2] {
		block[blockHeader-2+i%2] ^= b
	}

	return block
}

func FuzzCutShort_GoesByTheChecksumAndTheEndMark(f *testing.F) {
	f.Add([]byte("attributes"), []byte("rows"), int64(70001), uint8(7))
	f.Add([]byte{}, []byte{}, int64(1024), uint8(51))

	f.Fuzz(func(t *testing.T, content, tail []byte, size int64, place uint8) {
		head := tapeBlock(content)
		at := int(place) % blockHeader

		mayBeWhole := bytes.Contains(tail, []byte("ESET")) || len(tail) >= TailBytes/2
		if !mayBeWhole && !IsCutShort(head, tail, size) {
			t.Error("a backup without its end mark passes")
		}

		if IsCutShort(head, slices.Concat(tail, []byte("ESET"), content), size) {
			t.Error("a backup with its end mark is refused")
		}

		if IsCutShort(head[:at], tail, size) {
			t.Error("a file without a whole header is refused")
		}

		head[at]++
		if IsCutShort(head, tail, size) {
			t.Error("a file of another format is refused")
		}
	})
}
