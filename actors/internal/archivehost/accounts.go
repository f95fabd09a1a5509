package archivehost

import (
	"time"

	"muster/actors/chat"
	"muster/actors/chat/archive"
	"muster/actors/conversations"
	"muster/actors/domain"
	"muster/actors/inventory"
	"muster/actors/link"
	"muster/actors/row"
)

// accountsPerPage bounds the time for which a page holds up the shard.
const accountsPerPage = 128

// accountSpans has the rows of users and of their conversation lists. Unlike the list of an app's users, an export must
// include those who have nothing but a ban or a revocation.
var accountSpans = inventory.Spans(func(k *inventory.Kind) bool {
	return k == inventory.UserHeader || k.Place.Actor == chat.ListKind
})

// addAccounts adds the accounts after a user, in the order of link.CompareIDs. A page never divides an account, so that
// no concurrent change can make it skip an item.
func (h host) addAccounts(page *archive.Page, app, after string, now time.Time) {
	var lines []byte
	for id, n := h.nextUser(app, after), 0; id != ""; id, n = h.nextUser(app, after), n+1 {
		if n == accountsPerPage || len(lines) >= bytesPerPage {
			page.Next = after
			break
		}
		key := domain.Key{App: app, ID: id}
		user := h.users.Peek(key, now)
		record := user.ExportAccount(id, now.UnixMilli())
		list := domain.Actor{Kind: chat.ListKind, Key: key}
		record.ListItems = conversations.Export(h.shard.Storage.PreloadedRows(list))
		for _, part := range record.Split() {
			lines = archive.AppendLine(lines, part)
		}
		page.LeftOut.OutboxEntries += user.CountOutboxEntries()
		after = id
	}
	page.Lines = string(lines)
}

// nextUser returns the first user after an ID who has rows in accountSpans, or "".
func (h host) nextUser(app, after string) (next string) {
	for _, span := range accountSpans {
		span = span.Under(app)
		h.shard.Storage.MustScan(row.Range{From: span.Under(after).To, To: span.To}, func(key, _ []byte) bool {
			if id := span.IDUnder(key); next == "" || link.CompareIDs(id, next) < 0 {
				next = id
			}
			return false
		})
	}
	return next
}
