package link

import "hash/crc32"

// UserHash returns a short hash of a user ID, for uses in which a collision is harmless.
func UserHash(user string) uint32 { return crc32.ChecksumIEEE([]byte(user)) }
