//muster:kind pure
package capacity
