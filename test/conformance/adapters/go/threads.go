package main

import (
	"log"

	muster "muster/clients/go"
)

// threadScreen is the thread that the application shows.
type threadScreen struct {
	Room       string
	Offset, At uint64
	Visible    bool
}

// showThread replaces the open thread.
func (a *app) showThread(screen *threadScreen) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.threadScreen = screen; a.client != nil && a.client.Err() == nil {
		a.openThreads()
	}
}

// openThreads opens the thread and the list that the application wants. a.mu is held.
func (a *app) openThreads() {
	var err error
	if a.threads && a.unreadThreads == nil {
		a.unreadThreads, err = a.client.OpenUnreadThreads()
	}
	if previous := a.thread; previous != nil {
		defer previous.Close()
	}
	if s := a.threadScreen; s != nil && err == nil {
		a.thread, err = a.client.OpenTimelineWith(s.Room, muster.TimelineOptions{Thread: s.Offset, At: s.At})
	}
	if err != nil {
		log.Print(err)
	} else if a.thread != nil {
		a.thread.SetVisible(a.threadScreen.Visible)
	}
}

// pageThreads starts loading a page of the thread or the list.
func (a *app) pageThreads(op string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	switch thread := a.thread; op {
	case "thread.older":
		go func() { _ = thread.LoadOlder(a.ctx) }()
	case "thread.newer":
		go func() { _ = thread.LoadNewer(a.ctx) }()
	default:
		a.unreadThreads.LoadMore()
	}
}

func threadView(t muster.ThreadSummary) object {
	return object{
		"room": t.Room, "offset": t.Offset, "replies": t.Replies, "read": t.Read, "unread": t.Unread,
		"following": t.Following, "message": messageView(t.Message), "last": messageView(t.Last),
	}
}

// addThreads adds the thread and the list to a view. a.mu is held.
func (a *app) addThreads(view object) object {
	if a.thread != nil {
		s := a.thread.State()
		view["thread"] = object{
			"status": s.Status, "messages": messagesView(s), "more": s.Older, "newer": s.Newer,
			"following": s.Thread.Following, "read": s.Thread.Read, "unread": s.Thread.Unread,
		}
	}
	if a.unreadThreads != nil {
		var threads []object
		s := a.unreadThreads.State()
		for _, t := range s.Threads {
			threads = append(threads, threadView(t))
		}
		view["unread_threads"] = object{"status": s.Status, "more": s.More, "threads": threads}
	}
	return view
}
