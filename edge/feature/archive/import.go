package archive

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"sync"

	"muster/actors/chat/archive"
	"muster/actors/link"
	"muster/clients/wire"
	"muster/internal/release"
)

// Import applies an archive.Batch to a room, or without one to users. It returns the archive.Result as JSON.
func (s Service) Import(room string, body []byte) ([]byte, error) {
	batch, err := s.decodeBatch(room, body)
	if err != nil {
		return nil, err
	}
	if len(batch.Erasures) > 0 {
		result, err := s.importErasures(batch.Erasures)
		return archive.AppendLine(nil, result), err
	}
	users, err := s.lookUpUsers(batch)
	if err != nil {
		return nil, err
	}
	return s.applyBatch(room, batch, body, users)
}

// decodeBatch returns a batch if it is valid, and the cluster can apply it.
func (s Service) decodeBatch(room string, body []byte) (*archive.Batch, error) {
	batch := &archive.Batch{}
	err := json.Unmarshal(body, batch)
	if err == nil {
		err = s.checkBatch(room, batch)
	}
	if err != nil {
		return nil, Rejection{wire.CodeBadRequest, err.Error()}
	}
	if slices.ContainsFunc(batch.Members, func(m *archive.Member) bool { return m.UserHash != "" }) {
		if err := s.Level.Require(release.V07, "importing the bans of erased users"); err != nil {
			return nil, Rejection{wire.CodeNotAvailable, err.Error()}
		}
	}
	return batch, nil
}

// applyBatch applies a batch that was decoded from body. users covers at least the users whom it names.
func (s Service) applyBatch(room string, batch *archive.Batch, body []byte, users *archive.Page) ([]byte, error) {
	batch.Erased = s.erasuresOf(batch, users)
	if slices.ContainsFunc(batch.Messages, batch.AppliesDeletedFor) { // a node of 0.6 would show the messages
		if err := s.Level.Require(release.V07, "hiding an erased user's messages from their blockers"); err != nil {
			return nil, Rejection{wire.CodeNotAvailable, err.Error()}
		}
	}
	if len(batch.Accounts) > 0 {
		result, err := s.importAccounts(batch)
		return archive.AppendLine(nil, result), err
	}
	if room == "" {
		result, err := s.importProfiles(batch, users.Cleared)
		return archive.AppendLine(nil, result), err
	}
	if len(batch.Erased) > 0 {
		body = archive.AppendLine(nil, batch)
	}
	return s.sendBatch(room, body)
}

// sendBatch passes an encoded archive.Batch to a room, and returns its result.
func (s Service) sendBatch(room string, body []byte) ([]byte, error) {
	act := &link.Act{App: s.App, Room: room, What: &link.Act_ImportBatch{ImportBatch: body}}
	return s.act(link.ShardOf(s.App, link.KindRoom, room), act)
}

// act sends a command to a shard, and returns the data of its result.
func (s Service) act(shard uint32, act *link.Act) ([]byte, error) {
	down, err := s.Call(&link.Up{Shard: shard, Body: &link.Up_Act{Act: act}})
	acted := down.GetResult()
	if err != nil || acted == nil {
		return nil, errNoAnswer
	}
	return []byte(acted.Data), rejectionOf(acted.Code, acted.Message)
}

// lookUpUsers returns which of the users whom batches name are erased, are unknown, or have had their profile removed.
// It asks each shard at most once.
func (s Service) lookUpUsers(batches ...*archive.Batch) (*archive.Page, error) {
	var named []string
	for _, b := range batches {
		if !b.RestoreErased || len(b.Profiles) > 0 {
			named = append(named, b.NamedUsers()...)
		}
	}
	slices.Sort(named)
	var queries [link.Shards]*link.Export
	for _, user := range slices.Compact(named) {
		shard := link.ShardOf(s.App, link.KindUser, user)
		if queries[shard] == nil {
			queries[shard] = &link.Export{}
		}
		queries[shard].Erased = append(queries[shard].Erased, user)
	}
	pages, err := s.askPages(&queries)
	all := &archive.Page{Erased: archive.Erasures{}}
	for _, page := range pages {
		maps.Copy(all.Erased, page.Erased)
		all.Unknown = append(all.Unknown, page.Unknown...)
		all.Cleared = append(all.Cleared, page.Cleared...)
	}
	return all, err
}

// erasuresOf returns the erasures of the users whom a batch names, including those that it brings. A guest of a backup
// who no longer exists counts as erased now, because an expiry leaves no record.
func (s Service) erasuresOf(b *archive.Batch, users *archive.Page) archive.Erasures {
	if b.RestoreErased {
		return nil
	}
	erased := archive.Erasures{}
	maps.Copy(erased, b.Erased)
	for _, user := range b.NamedUsers() {
		if e, ok := users.Erased[user]; ok {
			erased[user] = erased[user].Merge(e)
		}
		if b.Restore != nil && slices.Contains(b.Restore.Guests, user) && slices.Contains(users.Unknown, user) {
			erased[user] = erased[user].Merge(archive.Erasure{At: s.Now.UnixMilli()})
		}
	}
	return erased
}

// importProfiles sets the profiles of the users who have had none, so that a repeated import undoes no change.
func (s Service) importProfiles(b *archive.Batch, cleared []string) (result archive.Result, err error) {
	query := &wire.Profiles{}
	for _, u := range b.Profiles {
		query.Users = append(query.Users, u.ID)
	}
	reply, err := s.Run("", &wire.Command{Method: &wire.Command_Profiles{Profiles: query}})
	if err != nil {
		return result, err
	}
	existing, errs := reply.GetProfiles().GetProfiles(), make([]error, len(b.Profiles))
	var setting sync.WaitGroup
	for i, u := range b.Profiles {
		at := slices.IndexFunc(existing, func(p *wire.Profile) bool { return p.User == u.ID })
		switch {
		case b.Erased[u.ID].At != 0:
			result.Erased++
		case at >= 0 || slices.Contains(cleared, u.ID):
			result.Existing++
			if b.Update && (at < 0 || !isSameProfile(existing[at], u)) {
				cause := "not applied: " + u.ID + " has another profile in Muster"
				note := archive.Problem{Index: i, Cause: cause, Kind: archive.KindNote}
				result.Kept, result.Problems = result.Kept+1, append(result.Problems, note)
			}
		default:
			result.Users++
			setting.Go(func() { _, errs[i] = s.Run(u.ID, setProfile(u)) })
		}
	}
	setting.Wait()
	return result, cmp.Or(errs...)
}

func isSameProfile(p *wire.Profile, u *archive.User) bool {
	return p.Name == u.Name && p.Picture == u.Picture && p.Data == string(u.Data)
}

func setProfile(u *archive.User) *wire.Command {
	m := &wire.ProfileSet{Name: u.Name, Picture: u.Picture, Data: string(u.Data)}
	return &wire.Command{Method: &wire.Command_ProfileSet{ProfileSet: m}}
}
