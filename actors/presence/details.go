package presence

import (
	"unicode/utf8"

	"muster/clients/wire"
)

// Details are what a user shows beside its state: claims say them, rows keep them, and a view has those of the winners.
type Details struct {
	Status          // seen with FieldStatus
	Activity string // JSON, seen with FieldActivity
}

// Status is shown as a whole, as one claim says it.
type Status struct {
	Text  string
	Emoji string
}

// StatusJSON is a Status as events and the HTTP API have it.
type StatusJSON struct {
	Text  string `json:"text,omitempty" maxLength:"128" doc:"The status text."`
	Emoji string `json:"emoji,omitempty" doc:"The status emoji. At most 64 bytes."`
}

// Len is the length of all its text.
func (s *Status) Len() int { return len(s.Text) + len(s.Emoji) }

// wrong names what no claim may say.
func (d *Details) wrong() string {
	switch {
	case utf8.RuneCountInString(d.Text) > 128 || !utf8.ValidString(d.Text):
		return "text: must be at most 128 characters"
	case len(d.Emoji) > wire.MaxEmoji || !utf8.ValidString(d.Emoji):
		return "emoji: must be at most 64 bytes"
	case len(d.Activity) > 2048:
		return "activity: must be at most 2 KiB"
	}
	return ""
}
