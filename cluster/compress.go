package cluster

import "github.com/minio/minlz"

// The rows of an entry repeat their keys' prefixes and much of their values, so a compressed entry takes a fraction of
// the log and of the traffic to followers. Its first byte is compressedCommand, and the rest is a MinLZ block.
const (
	compressedCommand = 0x80 | commandVersion

	minCompressed = 256 // bytes of a command; a smaller one would gain nothing
	// maxRatio keeps raft's limits meaningful, which count the bytes of entries and not those of their rows.
	maxRatio = 16
)

// encodeEntry returns the payload of a new entry, in a form that all nodes can read.
func (h *Host) encodeEntry(c *command) []byte {
	if h.cfg.Compress != nil && h.cfg.Compress() {
		return compressCommand(c.encode())
	}
	return c.encode()
}

// compressCommand returns the compressed form of an encoded command, or the command if that is not worthwhile.
func compressCommand(plain []byte) []byte {
	if len(plain) < minCompressed {
		return plain
	}
	block, err := minlz.Encode(nil, plain, minlz.LevelFastest)
	if err != nil || len(block) > len(plain)*7/8 || len(block) < len(plain)/maxRatio {
		return plain
	}
	return append([]byte{compressedCommand}, block...) // a copy, because block has room for the worst case
}

// decompressCommand reverses compressCommand.
func decompressCommand(b []byte) ([]byte, error) {
	if len(b) == 0 || b[0] != compressedCommand {
		return b, nil
	}
	if n, err := minlz.DecodedLen(b[1:]); err != nil || n/maxRatio > len(b) {
		return nil, ErrCommand
	}
	plain, err := minlz.Decode(nil, b[1:])
	if err != nil {
		return nil, ErrCommand
	}
	return plain, nil
}
