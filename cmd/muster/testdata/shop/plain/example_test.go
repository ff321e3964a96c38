package plain_test

import (
	"fmt"

	"example.com/shop/plain"
)

func ExampleSign() {
	fmt.Println(plain.Sign(1))
	// Output: positive
}

func ExampleSign_wrong() {
	fmt.Println(plain.Sign(1))
	// Output: negative
}
