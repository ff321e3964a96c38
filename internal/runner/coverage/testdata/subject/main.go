// Subject runs a known part of its own code, and some of two libraries. Tests read the comments.
package main

import (
	"fmt"
	"os"
	"strconv"
	"time"

	"go.yaml.in/yaml/v3"
	"golang.org/x/mod/modfile"
)

func main() {
	for _, argument := range os.Args[1:] {
		number, err := strconv.Atoi(argument) // runs
		if err != nil {
			fmt.Println(err) // error
			continue
		}
		switch {
		case number > 10:
			fmt.Println("large") // never
		case number > 1:
			fmt.Println(text(number)) // runs
		default:
			fmt.Println("small") // never
		}
	}
	timer := time.AfterFunc(time.Hour, func() {
		fmt.Println("late") // never
	})
	defer timer.Stop() // runs
	libraries()
}

// text is inlined.
func text(n int) string {
	if n == 7 {
		panic("seven") // never
	}
	return strconv.Itoa(n) // runs
}

// Dropped is dropped by the linker.
func Dropped() {
	fmt.Println("dropped") // dropped
}

func libraries() {
	for _, input := range []string{"a: &x [1, 2.5, {b: 'c'}, *y]",
		"- \"q\\n\" # note\n- |\n  text\n- k: 2001-01-01\n"} {
		var value any
		fmt.Println(yaml.Unmarshal([]byte(input), &value))
		fmt.Println(yaml.Marshal(value))
	}
	file, _ := modfile.Parse("go.mod", []byte("module m\n\nrequire (\n\ta.b/c v1.0.0 // indirect\n)\n"), nil)
	fmt.Println(file.AddReplace("a.b/c", "", "../c", ""))
	fmt.Println(file.Format())
}
