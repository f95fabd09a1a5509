package persistence

import (
	"encoding/json"

	"muster/internal/release"
)

// `muster backup` of 0.3 and 0.4 discards a download whose header has a newer stream version or format than its own,
// although it only checks the framing of the rest. Their requests are alike, so one header must suit both.
//
// From firstGuardedFormat on, a compressed backup therefore has the header that 0.3 wrote, with the real format in the
// field "needs". The next chunk is a guard: a group head whose state row has that format as its version. It makes those
// releases refuse to verify or restore the backup, with ErrNewer.
const firstGuardedFormat = int(release.V05)

// backupHeader is the payload of chunkOrigin.
type backupHeader struct {
	BackupOrigin
	Needs int `json:"needs,omitempty"` // replaces Format, and announces the guard
}

// beginCompressedBackup writes all that precedes the first group. files may be nil.
func (s *streamWriter) beginCompressedBackup(origin BackupOrigin, files *fileWriter) error {
	header, version := backupHeader{BackupOrigin: origin}, files.version(compressedVersion)
	guarded := origin.Format >= firstGuardedFormat
	if guarded {
		header.Needs = origin.Format
		header.Format = firstFormat
		version = compressedVersion
	}
	payload, err := json.Marshal(header)
	if err != nil {
		return err
	}
	if err := s.write([]byte{'m', 'u', 's', streamBackup, version}); err != nil {
		return err
	}
	if err := s.chunk(chunkOrigin, payload); err != nil || !guarded {
		return err
	}
	return s.chunk(chunkGroup, encodeGuard(origin.Format))
}

// encodeGuard returns the head of group 0, with a state row and a hard state that have only a version.
func encodeGuard(format int) []byte {
	row := []byte{byte(format)}
	return appendBytes(appendBytes([]byte{0}, row), row)
}

// anyOrigin reads all that precedes the first group of a backup. It accepts any format, because copying a backup and
// reading its manifest do not depend on what the rows mean.
func (s *streamReader) anyOrigin() (BackupOrigin, error) {
	if err := s.begin(streamBackup); err != nil {
		return BackupOrigin{}, err
	}
	kind, payload, err := s.next()
	if err != nil {
		return BackupOrigin{}, err
	}
	var header backupHeader
	if kind != chunkOrigin || json.Unmarshal(payload, &header) != nil || header.Format < 1 {
		return BackupOrigin{}, damaged("the header cannot be read")
	}
	s.mayHaveFiles = s.version > filesVersion || header.Needs != 0
	if header.Needs == 0 {
		return header.BackupOrigin, nil
	}
	header.Format = header.Needs
	if kind, _, err = s.next(); err == nil && kind != chunkGroup {
		err = damaged("the header cannot be read")
	}
	return header.BackupOrigin, err
}

// origin is anyOrigin for a caller that reads the rows.
func (s *streamReader) origin() (BackupOrigin, error) {
	b, err := s.anyOrigin()
	if err == nil && b.Format > formatVersion {
		err = fail(ErrNewer, nil, "the backup has format %d, which needs release %v, but this build is %v",
			b.Format, release.Level(b.Format), release.Current)
	}
	return b, err
}
