//muster:kind system
//muster:tier more
package calls
