// Package random derives all of a world's randomness from one seed.
//
// The seed is split into independent named streams, such as "machine/n2". Adding a fault or a machine therefore does
// not disturb the others. Streams are plain data, and a copy yields the same numbers.
package random
