//muster:kind system
//muster:tier more
package godot
