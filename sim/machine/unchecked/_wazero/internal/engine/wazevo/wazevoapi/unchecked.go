//go:build unchecked

package wazevoapi

// StackReserve is the number of bytes reserved below the stack limit. A function that needs no more than that can
// compare the stack pointer with the limit directly.
const StackReserve = 1024
