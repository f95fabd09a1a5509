//muster:kind pure
package rebalance
