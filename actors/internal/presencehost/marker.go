package presencehost

import (
	"slices"

	"muster/actors/core"
	"muster/actors/presence"
	"muster/actors/row"
	"muster/actors/row/userrow"
	"muster/actors/shard/rowcache"
	"muster/internal/release"
)

// storedForms returns records with each Marker as its rows hold it. A leader of release 0.5 would not keep the new
// fields up to date, so they wait for the cluster level.
func (h *Host) storedForms(records []presence.Record) []presence.Record {
	if !slices.ContainsFunc(records, is[presence.Marker]) {
		return records
	}
	records = slices.Clone(records)
	for i, r := range records {
		if m, ok := r.(presence.Marker); ok {
			if h.shard.Config.Level() < release.V06 {
				m.Devices = ""
			}
			records[i] = m
		}
	}
	return records
}

// completeMarker adds what an online user's row in the online index holds.
func (h *Host) completeMarker(rows rowcache.Reader, k core.Key, m *presence.Marker) error {
	v, ok, err := rows.GetCommitted(row.OnlineKey(k))
	if err != nil || !ok {
		return err
	}
	return userrow.DecodeOnline(v, m)
}
