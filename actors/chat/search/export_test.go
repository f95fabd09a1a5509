package search

import "testing"

// UseSmallSizes lets a few hundred messages fill many pages and segments.
func UseSmallSizes(t *testing.T) {
	usual := sizes
	t.Cleanup(func() { sizes = usual })
	sizes.page, sizes.segment, sizes.span = 40, 1000, 150
	sizes.minBatch, sizes.busyBatch, sizes.maxBatch, sizes.batchBytes = 3, 8, 12, 1500
}

// TermsOf decodes a page.
func TermsOf(page *Page) (terms []string) {
	for r := (termReader{pages: [][]byte{page.Terms}}); r.next(); {
		terms = append(terms, string(r.term))
	}
	return terms
}
