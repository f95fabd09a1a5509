package backend

import (
	"cmp"
	"context"
)

// Publish calls POST /v1/publish, which sends an entry to the outboxes of up to 1,000 users. It retries the users who
// fail temporarily, and returns one result per user. A result without an error is stored durably.
func (c *Client) Publish(ctx context.Context, r PublishRequest) (all PublishReply, err error) {
	r.ClientID = cmp.Or(r.ClientID, newID())
	err = c.retry(ctx, (*Error).temporary, func(ctx context.Context) (again error) {
		reply, err := c.publish(ctx, r)
		if err != nil {
			return err
		}
		all.Results, r.Users = merge(all.Results, reply.Results), nil
		for _, result := range all.Results {
			if result.Error != nil {
				result.Error.ClientID = r.ClientID
			}
			if result.Error.temporary() {
				r.Users, again = append(r.Users, result.User), result.Error
			}
		}
		return again
	})
	if all.Results != nil { // the results report each user's outcome
		return all, nil
	}
	return all, err
}

// merge replaces the temporary failures in all with the results of their retries, in order.
func merge(all, next []Published) []Published {
	if all == nil {
		return next
	}
	for i := range all {
		if all[i].Error.temporary() && len(next) > 0 {
			all[i], next = next[0], next[1:]
		}
	}
	return all
}
