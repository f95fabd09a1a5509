package presence

// Names interns the user IDs of watchers for all shards of a node, so that each ID is stored once however many users it
// watches. It is the only mutable state that shards share, and is safe for concurrent use if its lock is. No effect
// depends on the numbers that it assigns.
type Names struct {
	mu    Locker
	ids   map[string]uint32
	names []interned
	free  []uint32
}

type interned struct {
	name string
	refs uint32
}

// Locker guards Names. Shards that run in parallel need a *sync.Mutex.
type Locker interface {
	Lock()
	Unlock()
}

// NewNames returns an empty table.
func NewNames(lock Locker) *Names {
	return &Names{mu: lock, ids: map[string]uint32{}, names: make([]interned, 1)} // 0 means no name
}

// Intern returns the ID of a name and adds a reference to it.
func (n *Names) Intern(name string) uint32 {
	n.mu.Lock()
	defer n.mu.Unlock()
	id, ok := n.ids[name]
	if !ok {
		if last := len(n.free) - 1; last >= 0 {
			id, n.free = n.free[last], n.free[:last]
		} else {
			id = uint32(len(n.names))
			n.names = append(n.names, interned{})
		}
		n.names[id].name = name
		n.ids[name] = id
	}
	n.names[id].refs++
	return id
}

// Find returns the ID of a name, or 0 if it is not interned. It does not add a reference.
func (n *Names) Find(name string) uint32 {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.ids[name]
}

// Name returns the name of an ID, which must still be referenced.
func (n *Names) Name(id uint32) string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.names[id].name
}

// Release removes one reference, and frees the ID if that was the last.
func (n *Names) Release(id uint32) {
	n.mu.Lock()
	defer n.mu.Unlock()
	e := &n.names[id]
	e.refs--
	if e.refs == 0 {
		delete(n.ids, e.name)
		e.name = ""
		n.free = append(n.free, id)
	}
}
