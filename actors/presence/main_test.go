//muster:kind pure
package presence
