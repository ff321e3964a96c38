// Package trace records what happens in a world, and hashes it so that two runs can be compared.
//
// The hash covers every record, including all bytes that programs print, send or write. A file holds only the records
// up to its [Level]. [Compare] finds the first difference between two files.
//
// A file is JSON lines (formats 1 and 2, optionally with gzip) or compact (format 3: delta-coded binary with zstd).
// [Reader] reads all of them. Three registry nodes at 50 operations per second produce 1,100 records per simulated
// second. Measured on 50,850 such records:
//
//	                    bytes a record   CPU µs a record
//	JSON lines                   130.7              0.81
//	JSON lines, gzip              11.2              2.83
//	compact                        5.8              0.27
//
// That is 6.5 kB per second, a third of it incompressible content hashes, or 200 GB per year. A long run should write a
// lower level, or only its last minutes ([NewRingWriter]). A [Mark] records the hash at intervals.
package trace
