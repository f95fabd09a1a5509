//muster:kind pure
package lobby
