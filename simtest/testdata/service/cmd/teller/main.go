// Teller writes what it was built from and started with into the file /told.
package main

import (
	_ "embed"
	"os"
	"strings"

	"example.com/tea"
)

//go:embed texts/en/greeting
var greeting string

func main() {
	told := append([]string{greeting, tea.Kind, os.Getenv("SIZE")}, os.Args[1:]...)
	if err := os.WriteFile("/told", []byte(strings.Join(told, " ")), 0o644); err != nil {
		panic(err)
	}
}
