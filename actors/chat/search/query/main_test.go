//muster:kind pure
package query
