package request

import (
	"fmt"

	"muster/actors/chat/locks"
	"muster/clients/wire"
)

// lockRules are the entries kind:lock=… and kind:unlock=… of one kind. Their order does not matter.
type lockRules struct{ lock, unlock locks.Set }

func (r lockRules) applyTo(inherited locks.Set) locks.Set {
	return inherited.With(r.lock).Without(r.unlock)
}

// RoomLocks returns the settings that room-defaults locks. A kind's entries take precedence over those of wire.AnyKind.
func RoomLocks(list []string) (locks.Kinds, error) {
	rules := map[string]lockRules{}
	for _, entry := range list {
		if !isLockEntry(entry) {
			continue
		}
		kind, name, value, err := splitDefault(entry)
		named := locks.Expand(value)
		if err == nil && named == nil {
			err = fmt.Errorf("%s must be all, lobby or one setting, such as keep_ms or lobby.types", name)
		}
		if err != nil {
			return nil, fmt.Errorf("room-defaults: %q: %w", entry, err)
		}
		r := rules[kind]
		if name == "lock" {
			r.lock = r.lock.With(named)
		} else {
			r.unlock = r.unlock.With(named)
		}
		rules[kind] = r
	}
	kinds, common := locks.Kinds{}, rules[wire.AnyKind].applyTo(nil)
	for kind, r := range rules {
		kinds[kind] = r.applyTo(common)
	}
	return kinds, nil
}

func isLockEntry(entry string) bool {
	_, name, _, _ := splitDefault(entry)
	return name == "lock" || name == "unlock"
}
