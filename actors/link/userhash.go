package link

import "hash/crc32"

// Mark stands for a user where it does no harm that two have the same.
func UserHash(user string) uint32 { return crc32.ChecksumIEEE([]byte(user)) }
