package notifyhost

import (
	"cmp"
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/chat"
	"muster/actors/chat/schema"
	"muster/actors/domain"
	"muster/actors/notify"
	"muster/actors/shard"
	"muster/internal/release"
)

// needsToken returns notify.Reach.NeedsToken. Reminders need no token, and a room of release 0.6 cannot resend its
// reports.
func (h *Host) needsToken() bool {
	return !h.cfg.WithoutToken && h.cfg.UnreadAfter == 0 && h.shard.Config.Level() >= release.V07
}

// ignoresReport implements shard.DurableSpec.Ignores.
func (h *Host) ignoresReport(k domain.Key, message proto.Message) bool {
	m, _ := message.(*notify.Message)
	report := cmp.Or(m.GetUnread(), m.GetReplies())
	if report == nil || !h.needsToken() {
		return false
	}
	rows := h.notifiers.Rows(k)
	if len(report.Deleted)+len(report.Edited) > 0 && notify.HasDecided(rows) { // see retractPreviews
		return false
	}
	return notify.IgnoresRooms(rows) && h.users.LacksPushToken(k)
}

var resendUnread = &schema.Message{What: &schema.Message_ResendUnread{ResendUnread: true}}

// requestReports carries out notify.Effects.
func (h *Host) requestReports(step *shard.DurableStep, p *shard.Proposal, now time.Time) {
	effects, _ := step.Out.Effects.(*notify.Effects)
	if effects == nil {
		return
	}
	for _, id := range effects.Resend {
		room := domain.Actor{Kind: chat.RoomKind, Key: domain.Key{App: step.Key.App, ID: id}}
		p.AddMessage(h.notifiers.Actor(step.Key), room, resendUnread, now)
	}
}
