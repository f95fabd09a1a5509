//muster:kind pure
package files_test
