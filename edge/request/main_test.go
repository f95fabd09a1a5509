//muster:kind pure
package request
