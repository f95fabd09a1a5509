//muster:kind pure
package wire
