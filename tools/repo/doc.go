// Package repo holds only the tests of the repository's rules: who may import whom, and what the docs may name.
// Begin with docs/reference/architecture.md, which lists the packages and follows a run through them.
package repo
