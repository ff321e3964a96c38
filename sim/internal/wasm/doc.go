// Package wasm reads WebAssembly's binary format, as far as modules from Go's linker use it (WebAssembly Core
// Specification 2.0, chapter 5). It checks the encoding, but does not validate a module.
package wasm
