package filekind

import (
	"bytes"
	"encoding/binary"
)

// TailBytes is how much of a file's end [IsCutShort] looks at: several of the largest blocks.
const TailBytes = 256 << 10

const (
	// smallestBlock divides every BLOCKSIZE of a backup.
	smallestBlock = 512
	// blockHeader is the size of the header of a block in Microsoft Tape Format. Its last word is the XOR
	// of the others.
	blockHeader = 52
)

// IsCutShort reports whether a backup file is certainly incomplete, judging by its first and last bytes. An
// uncompressed backup is in Microsoft Tape Format: it begins with a "TAPE" block, and has an "ESET" (end of set) block
// near its end. The result is false for a compressed backup, whose format is not documented.
func IsCutShort(head, tail []byte, size int64) bool {
	isTapeFormat := len(head) >= blockHeader && bytes.HasPrefix(head, []byte("TAPE"))
	// In a file that is padded with many empty blocks, the ESET block can lie before the tail.
	trailingZeros := len(tail) - len(bytes.TrimRight(tail, "\x00"))
	isPadded := size%smallestBlock == 0 && trailingZeros >= TailBytes/2

	if !isTapeFormat || isPadded || bytes.Contains(tail, []byte("ESET")) {
		return false
	}

	// The first block is valid if the XOR of all words of its header is zero.
	var sum uint16
	for at := 0; at < blockHeader; at += 2 {
		sum ^= binary.LittleEndian.Uint16(head[at:])
	}

	return sum == 0
}
