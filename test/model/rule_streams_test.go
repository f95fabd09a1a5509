package model

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// A streamed message is open until it gets its one outcome, and no member's stream outlasts their right to send.
func init() {
	rules, ruleTitles["streams"] = append(rules, checkStreams), `"an answer has an ending"`
}

func generateAppend(t *turn, m *message) object {
	t.oversize = false // a streamed text may be longer than other content
	at, hasPrivateText := 0, false
	for _, c := range m.contents {
		at, hasPrivateText = max(at, len(c.text)), hasPrivateText || c.anyText
	}
	args := object{"at": at, "text": t.content(), "end": t.chance(30)}
	if writer := pick(t.run, m.writer, m.writer, m.writer, "second"); writer != "" {
		args["writer"] = writer
	}
	if args.flag("end") {
		t.maybe(50, args, "outcome", pick(t.run, "done", "failed", "stopped"))
		if !hasPrivateText && t.chance(50) { // otherwise the body stays private too, even after the block
			maps.Copy(args, t.messageContent()) // the old preview has the marker of the old body
		}
	}
	return args
}

func checkStreams(r *run, s *step) {
	if s.room == nil || s.audit || !s.tookEffect() {
		return
	}
	silences := s.method == "room.remove" || s.method == "room.mute" && s.args.num("until") > time.Now().UnixMilli()
	for _, entry := range filter(s.room.view.log, isMessage) {
		m, outcome := s.room.messageAt(entry.num("offset")), entry.str("outcome")
		if m == nil || !m.streamed || entry.flag("deleted") {
			continue
		}
		before := first(s.roomBefore().log, func(e object) bool { return e.num("offset") == m.offset }).str("outcome")
		ended := s.method == "append" && s.args.flag("end") && s.args.num("offset") == m.offset
		switch {
		case entry.flag("open") != (outcome == ""):
			r.violate("streams/outcome", "a streamed message is stored as %s", encode(entry))
		case before != "" && outcome != before:
			r.violate("streams/final", "the outcome %s has become %q", before, outcome)
		case ended && outcome != cmp.Or(s.args.str("outcome"), "done"):
			r.violate("streams/outcome", "the last append has left %s", encode(entry))
		case silences && outcome == "" && m.asMember && slices.Contains(s.args.strings("users"), m.author.id):
			r.violate("streams/silenced", "the stream %d is still open", m.offset)
		}
	}
}
