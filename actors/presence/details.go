package presence

import (
	"unicode/utf8"

	"muster/clients/wire"
)

// Details are the parts of a user's presence that claims set besides the state. A view has the details of the winning
// claims.
type Details struct {
	Status          // visible with FieldStatus
	Activity string // JSON; visible with FieldActivity
}

// Status is a status text with its emoji. Both always come from the same claim.
type Status struct {
	Text  string
	Emoji string
}

// StatusJSON is the form of Status in events and in the HTTP API.
type StatusJSON struct {
	Text  string `json:"text,omitempty" maxLength:"128" doc:"The status text."`
	Emoji string `json:"emoji,omitempty" doc:"The status emoji. At most 64 bytes."`
}

// Len returns the total length of the status's strings in bytes.
func (s *Status) Len() int { return len(s.Text) + len(s.Emoji) }

// validate returns an error message if the details are invalid, and "" otherwise.
func (d *Details) validate() string {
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
