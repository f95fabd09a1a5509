//muster:kind pure
package search
