//muster:kind pure
package matchsim
