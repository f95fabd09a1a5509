package presence

import (
	"encoding/binary"
	"strings"
)

// HashDevice returns the number that stands for a device ID among one user's devices. It is never 0. The result is
// stored, so the function must never change.
func HashDevice(id string) uint32 {
	hash := uint32(2166136261) // FNV-1a, without the allocation of package hash/fnv
	for i := range len(id) {
		hash = (hash ^ uint32(id[i])) * 16777619
	}
	return max(hash, 1)
}

// DeviceHashes is a list of results of HashDevice, with four bytes each.
type DeviceHashes string

const hashSize = 4

func hashOf(device string) DeviceHashes {
	return DeviceHashes(binary.BigEndian.AppendUint32(nil, HashDevice(device)))
}

func (d DeviceHashes) len() int { return len(d) / hashSize }

// without returns the list without a device, and whether that was in it.
func (d DeviceHashes) without(device string) (rest DeviceHashes, found bool) {
	hash := string(hashOf(device))
	for i := 0; i < len(d); i += hashSize {
		if strings.HasPrefix(string(d[i:]), hash) {
			return d[:i] + d[i+hashSize:], true
		}
	}
	return d, false
}

func (d DeviceHashes) sum() (sum uint32) {
	for ; len(d) >= hashSize; d = d[hashSize:] {
		sum += binary.BigEndian.Uint32([]byte(d[:hashSize]))
	}
	return sum
}
