// Package exercise judges the run itself: whether its faults were injected, and its clients did enough.
package exercise
