//muster:kind pure
package bots
