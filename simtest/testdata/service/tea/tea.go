// Package tea is a dependency that only the go.mod of the service knows.
package tea

const Kind = "green"
