// Package jackson reads and writes JSON and numbers as Nacos's library of that name does, where encoding/json differs:
// what clients send may have a number as a text, and a text as a number; what they get always shows a point in a
// floating-point number.
//
// Its place in the house: the packages that speak with SDKs use it. It must know nothing of registries.
package jackson
