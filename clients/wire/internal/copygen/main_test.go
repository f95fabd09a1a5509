//muster:kind pure
package main
