// Package corpus provides the chat messages of the search benchmark: generated ones, which are the same in every run,
// and real text from files on the machine.
package corpus

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
)

// Vocabulary is the number of different words in a language.
const Vocabulary = 50_000

// NeedleEvery is the distance between the messages that contain a word of their own; see Needle.
const NeedleEvery = 1000

// The words Even and Odd are each in every second message, but never in the same one.
const (
	Even = "we"
	Odd  = "it"
)

// Needle returns the word that only the message n * NeedleEvery contains.
func Needle(n int) string { return fmt.Sprintf("ticket%dx", n) }

// Language is a vocabulary whose words follow Zipf's law, as those of natural languages do.
type Language struct {
	words []string // by frequency
	space string
}

// Zipf returns a rank below n, with a probability that is inversely proportional to it.
func Zipf(random *rand.Rand, n int) int { return int(math.Pow(float64(n+1), random.Float64())) - 1 }

// Latin returns a language with the letter frequencies of English, whose frequent words are short.
func Latin() *Language {
	const letters = "eeeeeeeeeeeetttttttttaaaaaaaaoooooooiiiiiiinnnnnnnsssssshhhhhhrrrrrrddddllllcccuuummwwffggyyppbvk"
	return newLanguage(" ", func(random *rand.Rand, rank int) (word string) {
		for range 3 + int(math.Log10(float64(rank+1))) + random.IntN(3) {
			word += string(letters[random.IntN(len(letters))])
		}
		return word
	})
}

// Chinese returns a language without spaces, whose words consist of one or two of 3,500 ideographs.
func Chinese() *Language {
	return newLanguage("", func(random *rand.Rand, rank int) string {
		ideograph := func() string { return string(rune(0x4E00 + 5*Zipf(random, 3500))) }
		if rank < 100 {
			return ideograph()
		}
		return ideograph() + ideograph()
	})
}

func newLanguage(space string, invent func(random *rand.Rand, rank int) string) *Language {
	l, random, known := &Language{space: space}, rand.New(rand.NewPCG(1, 1)), map[string]bool{}
	for len(l.words) < Vocabulary {
		if word := invent(random, len(l.words)); !known[word] {
			l.words, known[word] = append(l.words, word), true
		}
	}
	return l
}

// Word returns the word with a rank. The most frequent has the rank 0.
func (l *Language) Word(rank int) string { return l.words[rank] }

// Body returns the JSON body of a message, with 3 to 25 words.
func (l *Language) Body(n int) string {
	random := rand.New(rand.NewPCG(uint64(n), 2))
	words := []string{[]string{Even, Odd}[n%2]}
	for range 2 + random.IntN(23) {
		words = append(words, l.words[Zipf(random, Vocabulary)])
	}
	if n%NeedleEvery == 0 {
		words = append(words, Needle(n/NeedleEvery))
	}
	return `{"text":"` + strings.Join(words, l.space) + `"}`
}
