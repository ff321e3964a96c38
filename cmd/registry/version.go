//go:build !nextbuild

package main

// version is the build name that the node logs at its start.
const version = "present"
