// Package goldentest starts native clusters of muster's node and tests them against the recordings.
package goldentest
