//muster:kind pure
package turns_test
