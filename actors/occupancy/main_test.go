//muster:kind pure
package occupancy
