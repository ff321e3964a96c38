//go:build unchecked

package wazevoapi

// StackReserve is how many bytes at the bottom of a stack are left for functions that need no more: they can compare
// the stack pointer as it is with the bottom that they are told.
const StackReserve = 1024
