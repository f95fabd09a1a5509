package archive

import (
	"fmt"
	"sync"

	"github.com/go-faster/jx"

	"muster/actors/chat/archive"
	"muster/clients/wire"
)

// MaxGroup is the most rooms that one request imports.
const MaxGroup = 64

// groupItem is one room's part of a group.
type groupItem struct {
	room string
	body []byte
}

// ImportGroup is like Import for a JSON object that has a batch for each of several room IDs. The rooms share the
// look-up of their users, and their commits. It returns a JSON array with each room's archive.Result, in order. That is
// null for a batch that has failed, whose error Import returns.
func (s Service) ImportGroup(body []byte) ([]byte, error) {
	items, err := splitGroup(body)
	if err != nil {
		return nil, Rejection{wire.CodeBadRequest, err.Error()}
	}
	batches := make([]*archive.Batch, len(items))
	for i, item := range items {
		if batches[i], err = s.decodeBatch(item.room, item.body); err != nil {
			return nil, err
		}
	}
	users, err := s.lookUpUsers(batches...)
	if err != nil {
		return nil, err
	}
	results := make([][]byte, len(items))
	var applying sync.WaitGroup
	for i, item := range items {
		applying.Go(func() {
			if result, err := s.applyBatch(item.room, batches[i], item.body, users); err == nil {
				results[i] = result
			}
		})
	}
	applying.Wait()
	return jsonArray(results), nil
}

func splitGroup(body []byte) (items []groupItem, _ error) {
	err := jx.DecodeBytes(body).Obj(func(d *jx.Decoder, room string) error {
		if room == "" || len(items) == MaxGroup {
			return fmt.Errorf("a group must have the IDs of at most %d rooms", MaxGroup)
		}
		batch, err := d.Raw()
		items = append(items, groupItem{room, batch})
		return err
	})
	return items, err
}
