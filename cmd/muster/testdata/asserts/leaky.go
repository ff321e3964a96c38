//go:build leaky

package main

func init() { leak = 5 }
