// Package godot runs the scripts of docs/reference/gdscript.md in a headless Godot 3.
package godot
