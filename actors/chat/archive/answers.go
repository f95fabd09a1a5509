package archive

import (
	"encoding/json"
	"regexp"
	"slices"

	"muster/actors/chat/schema"
)

// The body of a bot's answer names its questions by their offsets, which an import changes. Its record therefore also
// has their IDs, with 0 for a question that the archive lacks.

// MaxQuestions is the most questions that a record can name.
const MaxQuestions = 32

var answersToField = regexp.MustCompile(`"answers_to"\s*:\s*\[[\d\s,]*\]`)

// questionIDs returns Message.AnswersTo for a body.
func (x *exporter) questionIDs(body string) []uint64 {
	offsets := schema.AnswersTo(body)
	if len(offsets) > MaxQuestions {
		return nil
	}
	ids := make([]uint64, len(offsets))
	for i, offset := range offsets {
		if e := x.read(offset); x.includes(e) {
			ids[i] = x.idOf(e)
		}
	}
	return ids
}

// relinkAnswer gives a record's body the offsets that its questions have in this room. It changes no other byte.
func (im *importer) relinkAnswer(r *Message) {
	if len(r.AnswersTo) == 0 {
		return
	}
	offsets := []uint64{}
	for _, id := range r.AnswersTo {
		if e := im.find(id, 0); e != nil {
			offsets = append(offsets, e.Message.Offset)
		}
	}
	if slices.Equal(schema.AnswersTo(string(r.Body)), offsets) {
		return
	}
	list, _ := json.Marshal(offsets)
	for _, span := range answersToField.FindAllIndex(r.Body, -1) { // a nested object can have that name too
		body := slices.Concat(r.Body[:span[0]], []byte(`"answers_to":`), list, r.Body[span[1]:])
		if slices.Equal(schema.AnswersTo(string(body)), offsets) {
			r.Body = body
			return
		}
	}
}
