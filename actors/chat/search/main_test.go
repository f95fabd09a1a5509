//muster:kind pure
package search_test
