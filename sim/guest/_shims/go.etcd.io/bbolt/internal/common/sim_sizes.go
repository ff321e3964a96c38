//go:build wasip1

// Package common has the largest sizes for each processor, and none for this one, which has 4 GiB of memory.
package common

// MaxMapSize is the most that a database can take, in bytes.
const MaxMapSize = 0x7FFFFFFF

// MaxAllocSize is the largest array of pages.
const MaxAllocSize = 0x7FFFFFFF
