//muster:kind system
package conformance
