package request

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"muster/clients/wire"
)

// RoomDefaults reads the setting of that name: kind:setting=value.
func RoomDefaults(list []string) (map[string]*wire.RoomSettings, error) {
	kinds := map[string]*wire.RoomSettings{}
	for _, line := range list {
		kind, pair, _ := strings.Cut(line, ":")
		name, value, _ := strings.Cut(pair, "=")
		kind, name, value = strings.TrimSpace(kind), strings.TrimSpace(name), strings.TrimSpace(value)
		if !wire.ValidRoom(kind+":x") || value == "" {
			return nil, fmt.Errorf("room-defaults: %q is not kind:setting=value, such as team:join=everyone", line)
		}
		if !json.Valid([]byte(value)) {
			value = strconv.Quote(value)
		}
		one := &wire.RoomSettings{}
		if protojson.Unmarshal(fmt.Appendf(nil, "{%q:%s}", name, value), one) != nil {
			return nil, fmt.Errorf("room-defaults: %q: a room has no setting %s that can be %s", line, name, value)
		}
		if bad := Settings(kind, one); bad != nil {
			return nil, fmt.Errorf("room-defaults: %q: %s", line, bad.Message)
		}
		if kinds[kind] == nil {
			kinds[kind] = &wire.RoomSettings{}
		}
		proto.Merge(kinds[kind], one)
	}
	return kinds, nil
}
