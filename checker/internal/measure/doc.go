// Package measure measures what clients experienced, and compares that with a user's objectives. No fault or tolerance
// excuses any of it.
package measure
