//go:build history

package history

import (
	"math/rand/v2"
	"strings"
	"sync"
)

// messageBytes is the length of a message's text, just below the limit of 16 KiB so that loading is fast.
const messageBytes = 15_000

// words is a table of invented words, in which each appears as often as Zipf's law predicts for natural language.
var words = sync.OnceValue(func() []string {
	const (
		consonants = "ttttnnnssshhhrrrddllcmwfgypbvk"
		vowels     = "eeeeaaaoooiiiu"
	)
	rnd := rand.New(rand.NewPCG(1, 1))
	vocabulary := make([]string, 20_000)
	for rank := range vocabulary {
		syllables := 1
		for n := rank / 20; n > 0; n /= 30 { // frequent words are short
			syllables++
		}
		var word []byte
		for range syllables {
			word = append(word, consonants[rnd.IntN(len(consonants))], vowels[rnd.IntN(len(vowels))])
			if rnd.IntN(3) == 0 {
				word = append(word, consonants[rnd.IntN(len(consonants))])
			}
		}
		vocabulary[rank] = string(word)
	}
	zipf := rand.NewZipf(rnd, 1.1, 2, uint64(len(vocabulary)-1))
	table := make([]string, 1<<17)
	for i := range table {
		table[i] = vocabulary[zipf.Uint64()]
	}
	return table
})

// newText returns a text that compresses about as well as prose, shares no passages with other texts, and needs no
// escaping in JSON.
func newText() string {
	table := words()
	var text strings.Builder
	text.Grow(messageBytes + 32)
	for text.Len() < messageBytes {
		text.WriteString(table[rand.IntN(len(table))])
		if rand.IntN(12) == 0 {
			text.WriteByte('.')
		}
		text.WriteByte(' ')
	}
	return text.String()[:messageBytes]
}
