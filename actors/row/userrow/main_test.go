//muster:kind pure
package userrow
