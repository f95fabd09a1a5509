//muster:kind pure
package chat
