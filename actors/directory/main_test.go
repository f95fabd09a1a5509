//muster:kind pure
package directory
