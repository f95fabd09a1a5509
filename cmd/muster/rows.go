package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"

	"muster/actors/presence"
	"muster/actors/row"
	"muster/actors/row/userrow"
)

// rowText is the record in a row of a user in a shard of some generation, in words. Tokens
// of push services are secrets.
func rowText(k presence.Key, generation uint64, key, value []byte) string {
	if bytes.Equal(key, row.ProfileKey(k)) {
		p, err := userrow.DecodeProfile(value)
		return words(p, err)
	}
	record, err := userrow.Decode(key, value)
	if err != nil {
		return words(nil, err)
	}
	switch r := userrow.Salted([]presence.Record{record}, generation)[0].(type) {
	case presence.EntryPut:
		put, body, err := userrow.DecodeEntry(r.Entry.Offset, value)
		return fmt.Sprintf("%s body=%s", words(put.Entry, err), body)
	case presence.DeviceSet:
		if r.Token != "" {
			r.Token = "********"
		}
		return words(r, nil)
	default:
		return words(r, nil)
	}
}

func words(record any, err error) string {
	if err != nil {
		return "unreadable: " + err.Error()
	}
	text, err := json.Marshal(record)
	if err != nil {
		return fmt.Sprintf("%+v", record)
	}
	return strings.TrimSpace(string(text))
}
