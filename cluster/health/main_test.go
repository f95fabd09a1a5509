//muster:kind pure
package health
