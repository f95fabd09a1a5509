package link

// Has reports whether a user belongs to the part of the shard that the census covers.
func (c *Census) Has(app, user string) bool {
	return c.GetParts() < 2 || ShardOf(app, "census", user)%c.Parts == c.Part
}

// MaxCounted is the maximum number of users in the answer to a Census. If there are more, the answer sets More and
// lists none.
const MaxCounted = 16_000
