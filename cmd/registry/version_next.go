//go:build nextbuild

package main

// version is the only difference of this build. Upgrading a cluster to it shows the cost of the upgrade alone.
const version = "next"
