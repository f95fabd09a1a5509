package archive_test

import (
	"testing"

	"muster/actors/chat/archive"
)

func TestAnswersKeepTheirQuestions(t *testing.T) {
	answer := message(90, "")
	answer.Body = []byte(`{"z":{"answers_to":[7]},"answers_to":[5,70]}`)
	answer.AnswersTo = []uint64{0, 70}
	r := newRoom(t)
	messages := []*archive.Message{message(60, ""), message(70, ""), answer}
	r.importBatch(&archive.Batch{Room: &archive.Room{CreatedAt: start}, Messages: messages})
	r.expectExport(`"body":{"z":{"answers_to":[7]},"answers_to":[3]}`, `"answers_to":[70]`)
}
