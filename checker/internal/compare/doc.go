// Package compare finds the periods in which two viewers listed an instance differently. A viewer is a node or a
// subscriber. It does not say which of them was right.
package compare
