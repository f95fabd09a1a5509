package turns_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"muster/actors/kernel"
	"muster/actors/notify"
	"muster/clients/wire"
)

var (
	tiles      = strings.Split("aaaaaaeeeeeeeiiiiooooottttttnnnnnrrrrsssshhddmmq", "")
	dictionary = strings.Fields(`ad ah am an as at do eh em en he hi in is it me no oh on or so to and ant are art ate
		den die dot ear eat end era hat hen her hit man mat men met net nor not oat one ore ran rat red rod sat sea set
		sir sit son tan tar tea ten the tie tin toe ton rain rest note`)
	tileValues = map[byte]int{'d': 2, 'm': 3, 'h': 4, 'q': 10} // the others are worth 1
)

type square struct{ x, y int }

// crossword is the public state of a word game on a board of 15 by 15 squares, none of which has a premium.
type crossword struct {
	*match
	board  map[square]byte
	scores [2]int
	pushes map[string]string // what each user's phone shows
	events map[string]int
}

// TestWordGame plays a game with three days for each move, whose players are never connected together.
func TestWordGame(t *testing.T) {
	c := &crossword{board: map[square]byte{}, pushes: map[string]string{}, events: map[string]int{}}
	c.match = newGame(t, 1, fmt.Sprintf(`"turn_ms":%d,"rematch_ms":%d,"game_grace_ms":60000,"push_per_game":true,`+
		`"rotate_first":true,"piles":[%s],"transfers":[{"from":"bag","to":"hand","max":7},{"from":"hand","to":"bag"},`+
		`{"from":"hand","to":"table"}]`, 3*day, 7*day, pileOf("bag", tiles, `"deal":7`)), "ann", "bob")
	c.watchPushes()
	c.connect(false, "ann", "bob")
	seat, scoreless := uint64(1), 0
	for ; scoreless < 6; seat = 3 - seat {
		user, other := c.userAt(seat), c.userAt(3-seat)
		c.pass(2 * day)
		c.equal("the pushes", c.pushes, fmt.Sprint(map[string]string{user: "turn " + other}))
		c.connect(true, user)
		scoreless++
		if c.takeTurn(seat) {
			scoreless = 0
		}
		c.connect(false, user)
		if len(c.viewOf(seat).Hand) == 0 {
			break
		}
	}
	happened(t, c.events, "word", "exchange")
	c.countRacks()

	c.pass(day)
	c.connect(true, "bob")
	c.ready("bob")
	c.connect(false, "bob")
	c.equal("Ann's push", c.pushes["ann"], "rematch bob")
	c.pass(5 * day)
	c.connect(true, "ann")
	c.ready("ann")
	c.equal("who begins the rematch", c.stored("").Waiting, "[2]")
	c.equal("the pushes", c.pushes, "map[bob:turn ann]")
}

func (c *crossword) watchPushes() {
	c.bug.in = func(in *kernel.Input) { envOf(in).Push = true }
	observe := c.observe
	c.observe = func(in *kernel.Input, out *kernel.Output) {
		observe(in, out)
		for _, sent := range out.Messages {
			m, _ := sent.Body.(*notify.Message)
			if last := m.GetGame().GetLast(); last != nil {
				c.pushes[sent.To.ID] = last.LobbyEvent + " " + last.From
			} else if m.GetGame() != nil {
				delete(c.pushes, sent.To.ID)
			}
		}
	}
}

// takeTurn plays the best word. Without one, or with the q, it exchanges tiles if the bag has seven, or passes.
func (c *crossword) takeTurn(seat uint64) (scored bool) {
	view := c.viewOf(seat)
	rack := names(view.Hand)
	placed, score := c.bestWord(strings.Join(rack, ""))
	switch canExchange := view.Piles[0] >= 7; {
	case canExchange && (score == 0 || slices.Contains(rack, "q")):
		c.events["exchange"]++
		returned := slices.Sorted(slices.Values(rack))[2:]
		logged := c.play(seat, &wire.LobbyMove{ // the draw comes first, so no tile comes straight back
			Draw:     []*wire.Draw{{Pile: "bag", Count: 5}},
			Transfer: []*wire.ItemTransfer{{From: "hand", To: "bag", Items: itemsOf("bag", returned...)}},
		}).Transfer[1]
		c.equal("the returned tiles", fmt.Sprint(logged.Count, logged.Items), "5 []")
		c.equal("the bag", c.stored("").Piles, fmt.Sprint(view.Piles))
		return false
	case score == 0:
		c.play(seat, &wire.LobbyMove{})
		return false
	}
	c.events["word"]++
	letters := strings.Split(string(slices.Sorted(maps.Values(placed))), "")
	c.play(seat, &wire.LobbyMove{
		Body: fmt.Sprintf("%q", fmt.Sprint(placed)), Show: itemsOf("bag", letters...),
		Draw: []*wire.Draw{{Pile: "bag", Count: uint32(len(letters))}},
	})
	maps.Copy(c.board, placed)
	c.scores[seat-1] += score
	return true
}

func (c *crossword) bestWord(rack string) (best map[square]byte, most int) {
	for _, word := range dictionary {
		for n := range 2 * 15 * 15 {
			start, step := square{n % 15, n / 15 % 15}, square{n / 225, 1 - n/225}
			if placed, score := c.place(word, rack, start, step); score > most {
				best, most = placed, score
			}
		}
	}
	return best, most
}

// place returns the new tiles of a word and its score, which is 0 if it is not allowed there.
func (c *crossword) place(word, rack string, at, step square) (placed map[square]byte, score int) {
	if at.x+step.x*len(word) > 15 || at.y+step.y*len(word) > 15 || !c.touches(at, step, len(word)) {
		return nil, 0
	}
	placed = map[square]byte{}
	for i, letter := range []byte(word) {
		here := square{at.x + i*step.x, at.y + i*step.y}
		switch {
		case c.board[here] == letter:
		case c.board[here] != 0 || !strings.Contains(rack, string(letter)):
			return nil, 0
		default:
			placed[here] = letter
			rack = strings.Replace(rack, string(letter), "", 1)
		}
	}
	if len(placed) == 0 || c.wordAt(at, step, placed) != word {
		return nil, 0
	}
	for here := range placed {
		switch across := c.wordAt(here, square{step.y, step.x}, placed); {
		case slices.Contains(dictionary, across):
			score += valueOf(across)
		case len(across) > 1:
			return nil, 0
		}
	}
	return placed, score + valueOf(word)
}

// touches reports whether a word would join those on the board, or cover the center of an empty one.
func (c *crossword) touches(at, step square, length int) bool {
	for i := range length {
		x, y := at.x+i*step.x, at.y+i*step.y
		if x == 7 && y == 7 || c.board[square{x, y}]|c.board[square{x + step.y, y + step.x}] != 0 ||
			c.board[square{x - step.y, y - step.x}] != 0 {
			return true
		}
	}
	return false
}

// wordAt returns the unbroken line of letters through a square.
func (c *crossword) wordAt(at, step square, placed map[square]byte) (word string) {
	letter := func(i int) byte {
		here := square{at.x + i*step.x, at.y + i*step.y}
		return max(c.board[here], placed[here])
	}
	i := 0
	for letter(i-1) != 0 {
		i--
	}
	for ; letter(i) != 0; i++ {
		word += string(letter(i))
	}
	return word
}

func valueOf(letters string) (sum int) {
	for _, letter := range []byte(letters) {
		sum += max(tileValues[letter], 1)
	}
	return sum
}

// countRacks deducts the tiles that are left, which also count for a player who has none, and ends the game.
func (c *crossword) countRacks() {
	var left [2]int
	for range 2 {
		seat := c.stored("").Waiting[0]
		shown := c.play(seat, &wire.LobbyMove{Show: c.viewOf(seat).Hand}).Show
		left[seat-1] = valueOf(strings.Join(names(shown), ""))
	}
	lead := c.scores[0] - c.scores[1] + left[1] - left[0]
	if left[0] == 0 || left[1] == 0 {
		lead += left[1] - left[0]
	}
	switch {
	case lead > 0:
		c.agree(1)
	case lead < 0:
		c.agree(2)
	default:
		c.agree()
	}
}
