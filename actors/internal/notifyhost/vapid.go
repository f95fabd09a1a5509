package notifyhost

import (
	"crypto/ecdh"
	"crypto/rand"
	"encoding/base64"
	"time"

	"muster/actors/link"
	"muster/actors/row"
	"muster/actors/shard"
)

// answerQuery answers with the key that identifies the cluster to push services. The first query creates it. As a row,
// it is the same on all nodes, outlives them, and is in backups.
func (h *Host) answerQuery(q *shard.Query, now time.Time) bool {
	m, ok := q.Ask.GetWhat().(*link.Ask_Vapid)
	if !ok {
		return false
	}
	if h.shard.ID != link.VapidShard {
		q.SetCode(link.Code_BAD_REQUEST, "the VAPID key is not in this shard")
		return true
	}
	key, err := h.loadOrCreateVAPID(now)
	reply := func(err error) {
		if err != nil {
			q.SetCode(link.Code_UNAVAILABLE, "the VAPID key is not available: "+err.Error())
		} else {
			q.Answer.Vapid = &link.VapidKey{Public: base64.RawURLEncoding.EncodeToString(key.PublicKey().Bytes())}
			if m.Vapid.GetPrivate() {
				q.Answer.Vapid.Private = key.Bytes()
			}
		}
		q.Send()
	}
	q.Deferred = true
	if err == nil && h.shard.Storage.Changing(row.VAPIDKey()) {
		h.shard.Storage.WhenDurable(reply) // nobody may subscribe with a key that can still be lost
	} else {
		reply(err)
	}
	return true
}

func (h *Host) loadOrCreateVAPID(now time.Time) (*ecdh.PrivateKey, error) {
	v, ok, err := h.shard.Storage.Get(row.VAPIDKey())
	if err != nil {
		return nil, err
	}
	if ok {
		return row.DecodeVAPID(v)
	}
	key, err := ecdh.P256().GenerateKey(rand.Reader)
	if err == nil {
		_, err = h.shard.Storage.NewProposal([]row.Write{row.Put(row.VAPIDKey(), row.EncodeVAPID(key))}).Propose(now)
	}
	return key, err
}
