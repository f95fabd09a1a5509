package app

import (
	"cmp"
	"hash/crc32"
	"slices"
	"time"

	"muster/lab/bench/corpus"
)

// The mean time between two actions of one user who is online.
const (
	messageInterval = time.Minute
	switchInterval  = 2 * time.Minute
	scrollInterval  = 10 * time.Minute
	searchInterval  = 20 * time.Minute
	visitLength     = 15 * time.Minute
)

const (
	// TypingTime is how long a user of a crowd types each message.
	TypingTime    = 5 * time.Second
	searchingTime = 10 * time.Second
	arrivalGap    = 5 * time.Millisecond // between two users who connect before a measurement
)

// Crowd is the users of the UI kit who are online. Each one who leaves is replaced by another of their community.
type Crowd struct {
	world     *World
	seed      uint64
	token     func(user string) string
	size      int // registered users in each community
	perSize   int // how many of them are online
	online    []*User
	connected map[string]bool
	prepared  int // communities that Grow has returned
}

// NewCrowd returns an empty crowd that will have about online of every registered users online.
func NewCrowd(w *World, seed uint64, token func(user string) string, online, registered int) *Crowd {
	communities := (registered + communitySize - 1) / communitySize
	return &Crowd{
		world: w, seed: seed, token: token, connected: map[string]bool{},
		size: registered / communities, perSize: (online + communities - 1) / communities,
	}
}

// Users returns the users who are online or connecting.
func (c *Crowd) Users() []*User { return c.online }

// Registered returns how many users belong to the communities of those who are online.
func (c *Crowd) Registered() int { return c.communities(len(c.online)) * c.size }

func (c *Crowd) communities(online int) int { return (online + c.perSize - 1) / c.perSize }

// Grow returns the next community that must be registered before so many users can be online, if there is one.
func (c *Crowd) Grow(online int) (_ Population, ok bool) {
	if c.prepared >= c.communities(online) {
		return Population{}, false
	}
	c.prepared++
	return community(c.seed, c.prepared-1, c.size), true
}

// Resize lets users arrive or leave until so many are online. The crowd must be stopped.
func (c *Crowd) Resize(online int) {
	for len(c.online) > online {
		c.dismiss(c.online[len(c.online)-1])
		c.online = c.online[:len(c.online)-1]
	}
	for wait := time.Duration(0); len(c.online) < online; wait += arrivalGap {
		u := c.visitor(len(c.online))
		u.after(wait, u.Connect)
		c.online = append(c.online, u)
	}
}

// visitor returns a user who is offline, for an index of c.online. They open a room once they have connected.
func (c *Crowd) visitor(index int) *User {
	name := ""
	for name == "" || c.connected[name] {
		name = UserName(index/c.perSize*c.size + c.world.random.IntN(c.size))
	}
	c.connected[name] = true
	u := c.world.NewUser(Kit, name, c.token(name))
	choice := c.skewed() // drawn now, because users connect in any order
	u.Ready = func() { openFavorite(u, choice) }
	return u
}

func (c *Crowd) dismiss(u *User) {
	u.Leave()
	delete(c.connected, u.Name)
}

// skewed returns a fraction. The lowest tenth has a third of the probability.
func (c *Crowd) skewed() float64 {
	x := c.world.random.Float64()
	return x * x
}

func pick[T any](list []T, fraction float64) T { return list[int(fraction*float64(len(list)))] }

// activeUser chooses who acts next. In each community, a few users do most.
func (c *Crowd) activeUser() *User {
	first := c.world.random.IntN(len(c.online)) / c.perSize * c.perSize
	return pick(c.online[first:min(first+c.perSize, len(c.online))], c.skewed())
}

// openFavorite opens a conversation. Each user ranks theirs in a fixed order, which no timing can change.
func openFavorite(u *User, fraction float64) {
	rank := func(r *room) uint32 { return crc32.ChecksumIEEE([]byte(cmp.Or(r.partner, r.id) + u.Name)) }
	slices.SortFunc(u.list, func(a, b *room) int { return cmp.Compare(rank(a), rank(b)) })
	if len(u.list) > 0 {
		u.Open(pick(u.list, fraction).id)
	}
}

// Start lets the users act until the returned function is called.
func (c *Crowd) Start() (stop func()) {
	w := c.world
	var stops []func()
	repeat := func(interval time.Duration, act func(due time.Duration)) {
		stops = append(stops, w.repeat(interval/time.Duration(len(c.online)), act))
	}
	repeat(messageInterval, func(due time.Duration) { w.write(c.activeUser(), due, TypingTime) })
	repeat(switchInterval, func(time.Duration) { openFavorite(c.activeUser(), c.skewed()) })
	repeat(scrollInterval, func(time.Duration) { c.activeUser().ScrollUp() })
	repeat(searchInterval, func(time.Duration) {
		u := c.activeUser()
		u.Search(w.word())
		u.after(searchingTime, u.EndSearch)
	})
	repeat(visitLength, func(time.Duration) {
		index := w.random.IntN(len(c.online))
		if c.online[index].Waiting() == 0 { // leaving would hide a slow message
			c.dismiss(c.online[index])
			c.online[index] = c.visitor(index)
			c.online[index].Connect()
		}
	})
	return func() {
		for _, stop := range stops {
			stop()
		}
	}
}

// write lets a user type for some time, and then send a message.
func (w *World) write(u *User, begin, typing time.Duration) {
	for at := begin; at < begin+typing; at += typingInterval + 100*time.Millisecond {
		w.At(at, u.Type)
	}
	text := w.text()
	w.At(begin+typing, func() { u.Send(text, begin+typing) })
}

// Steady is a fixed workload. All users stay connected. Each is in ten rooms of one size, has one of them open, and
// only writes to that.
type Steady struct {
	Client    Client
	Users     int
	RoomSize  int
	PerSecond float64 // messages
	Skewed    bool    // writers follow Zipf's law; otherwise all users write equally often
}

const (
	steadyRooms   = 10
	steadyWatches = 20
	// SteadyTyping is how long before each message its user starts to type.
	SteadyTyping = 500 * time.Millisecond
)

// Population returns the rooms of the workload.
func (s Steady) Population(w *World) Population {
	return uniform(w.random, s.Users, steadyRooms, s.RoomSize)
}

// Connect lets the users of a registered population arrive.
func (s Steady) Connect(w *World, p Population, token func(user string) string) (users []*User) {
	rooms := map[string][]string{}
	for _, group := range p.Groups {
		for _, member := range group.Members {
			rooms[member] = append(rooms[member], group.ID)
		}
	}
	for i := range s.Users {
		name := UserName(i)
		u := w.NewUser(s.Client, name, token(name))
		if s.Client >= SDK {
			u.Watch = userNames(0, w.random.Perm(s.Users)[:min(steadyWatches, s.Users)])
		}
		room := rooms[name][w.random.IntN(steadyRooms)]
		u.Ready = func() { u.Open(room) }
		u.after(time.Duration(i)*arrivalGap, u.Connect)
		users = append(users, u)
	}
	return users
}

// Write schedules all messages of a period that starts now, at even intervals.
func (s Steady) Write(w *World, users []*User, d time.Duration) {
	begin := w.Now()
	for i := range int(d.Seconds() * s.PerSecond) {
		writer := w.random.IntN(len(users))
		if s.Skewed {
			writer = corpus.Zipf(w.random, len(users))
		}
		w.write(users[writer], begin+time.Duration(float64(i)/s.PerSecond*float64(time.Second)), SteadyTyping)
	}
}
