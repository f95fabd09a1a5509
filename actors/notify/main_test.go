//muster:kind pure
package notify_test
