//go:build wasip1

// Package common defines size limits for each architecture, but not for wasm, which has 4 GiB of memory.
package common

// MaxMapSize is the maximum size of a database, in bytes.
const MaxMapSize = 0x7FFFFFFF

// MaxAllocSize is the largest array of pages.
const MaxAllocSize = 0x7FFFFFFF
