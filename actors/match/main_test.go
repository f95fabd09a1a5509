//muster:kind pure
package match
