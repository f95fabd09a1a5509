package query

// Fold returns the plain spelling of a text, as a search compares it: in lowercase, and without accents.
func Fold(text string) string {
	spelled, _ := appendSpelled(nil, new(folder).appendFolded(nil, []byte(text)), false)
	return string(spelled[:len(spelled)-1])
}
