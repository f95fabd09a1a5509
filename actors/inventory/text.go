package inventory

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"

	"google.golang.org/protobuf/encoding/protojson"

	"muster/actors/presence"
	"muster/actors/row"
	"muster/actors/row/userrow"
	"muster/clients/wire"
)

const masked = "********"

// Text describes the row's value for an operator, with push tokens masked. generation is that of the row's shard.
func (r Row) Text(generation uint64) string {
	if r.Section == userSection {
		return r.recordText(generation)
	}
	m, err := r.decode()
	if err != nil || m == nil {
		return describe(struct{}{}, err)
	}
	if e, ok := m.(*row.Event); ok && strings.HasPrefix(e.Type, "push.") {
		var push wire.PushEvent
		err := json.Unmarshal([]byte(e.Json), &push)
		for i := range push.Devices {
			push.Devices[i].Token = masked
		}
		e.Json = describe(push, err)
	}
	text, err := protojson.MarshalOptions{UseProtoNames: true}.Marshal(m)
	var compact bytes.Buffer // protojson varies its spacing on purpose
	if err == nil {
		err = json.Compact(&compact, text)
	}
	if err != nil {
		return describe(nil, err)
	}
	return compact.String()
}

// recordText describes a row of a user.
func (r Row) recordText(generation uint64) string {
	if r.Prefix == 0 {
		return describe(userrow.DecodeProfile(r.Value))
	}
	record, err := userrow.Decode(r.Key, r.Value)
	if err != nil {
		return describe(nil, err)
	}
	switch record := userrow.Salted([]presence.Record{record}, generation)[0].(type) {
	case presence.EntryPut:
		put, body, err := userrow.DecodeEntry(record.Entry.Offset, r.Value)
		return fmt.Sprintf("%s body=%s", describe(put.Entry, err), body)
	case presence.DeviceSet:
		if record.Token != "" {
			record.Token = masked
		}
		return describe(record, nil)
	default:
		return describe(record, nil)
	}
}

func describe(value any, err error) string {
	if err != nil {
		return "unreadable: " + err.Error()
	}
	text, err := json.Marshal(value)
	if err != nil {
		return fmt.Sprintf("%+v", value)
	}
	return string(text)
}
