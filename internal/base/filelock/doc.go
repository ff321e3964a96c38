// Package filelock keeps two processes from building the same thing at once. It uses no library, because simtest
// imports it, and a further module would be missing from users' go.sum.
package filelock
