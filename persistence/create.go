package persistence

// openOrCreateDB opens Pebble. If a power loss interrupted the creation of Pebble's files, it recreates them. That is
// safe, because they hold no data yet.
func (s *Store) openOrCreateDB() error {
	unfinished, err := s.creationUnfinished()
	if err != nil {
		return err
	}
	if err := s.openDB(); !unfinished || classify(err, "") != ErrCorrupt {
		return err
	}
	if err := s.clearPebble(); err != nil {
		return err
	}
	return s.openDB()
}

// finishCreation records that all of the required files exist.
func (s *Store) finishCreation() error {
	if ok, err := exists(s.fs, s.path(creatingFile)); !ok || err != nil {
		return err
	}
	if err := syncDir(s.fs, s.dir); err != nil {
		return err
	}
	if err := s.fs.Remove(s.path(creatingFile)); err != nil {
		return err
	}
	return syncDir(s.fs, s.dir)
}

// clearPebble removes all of Pebble's files except the lock.
func (s *Store) clearPebble() error {
	names, err := s.fs.List(s.path(pebbleDir))
	if err != nil {
		return err
	}
	for _, name := range names {
		if name != lockFile {
			if err := s.fs.RemoveAll(s.path(pebbleDir, name)); err != nil {
				return err
			}
		}
	}
	return syncDir(s.fs, s.path(pebbleDir))
}
