package userrow

import (
	"slices"

	"muster/actors/presence"
)

// Salt returns the value that outbox epochs are XORed with when they are stored. A shard that has lost history has a
// new generation, so its rows yield new epochs, and devices with old ones are reset. It is 0 up to generation 1.
func Salt(generation uint64) uint64 {
	if generation <= 1 {
		return 0
	}
	z := generation * 0x9e3779b97f4a7c15 // splitmix64
	z = (z ^ z>>30) * 0xbf58476d1ce4e5b9
	z = (z ^ z>>27) * 0x94d049bb133111eb
	return z ^ z>>31
}

// Salted converts records to or from their stored form in a generation. It is its own inverse.
func Salted(records []presence.Record, generation uint64) []presence.Record {
	salt := Salt(generation)
	if salt == 0 {
		return records
	}
	records = slices.Clone(records)
	for i, r := range records {
		switch r := r.(type) {
		case presence.OutboxSet:
			r.Epoch = salted(r.Epoch, salt)
			records[i] = r
		case presence.CursorSet:
			r.Epoch = salted(r.Epoch, salt)
			records[i] = r
		case presence.DeviceSet:
			r.Epoch = salted(r.Epoch, salt)
			records[i] = r
		case presence.DedupeSet:
			r.Epoch = salted(r.Epoch, salt)
			records[i] = r
		}
	}
	return records
}

// salted leaves an epoch unchanged if it is 0, which means none, or would become 0.
func salted(epoch, salt uint64) uint64 {
	if epoch == 0 || epoch == salt {
		return epoch
	}
	return epoch ^ salt
}

// SaltedKnown is Salted for a dedupe row.
func SaltedKnown(k *presence.Known, generation uint64) {
	if k != nil {
		k.Epoch = salted(k.Epoch, Salt(generation))
	}
}
