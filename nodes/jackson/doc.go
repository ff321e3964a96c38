// Package jackson reads and writes JSON and numbers like the Java library that Nacos uses, where encoding/json differs.
// It coerces between strings, numbers and booleans, and always writes floating-point numbers with a point.
//
// It must know nothing of registries.
package jackson
