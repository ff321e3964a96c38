// Package plain serializes plain data by reflection: numbers, strings, structs, slices, maps and pointers. It includes
// unexported fields and preserves shared and cyclic pointers.
//
// A world's state is plain data, so no part of the simulator needs its own encoder and new fields are saved
// automatically. A non-nil function, interface or channel is an error that names its path. [External] stores other
// values by name, such as a program's code.
//
// The encoding starts with a hash of the types' layout and is refused if that differs. It is meant for the same build,
// not for exchange.
package plain
