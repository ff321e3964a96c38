// Package plots draws the pictures of one run or many as SVG.
//
// All pictures of a run share a [Timeline]: one time axis with equal margins and shaded fault windows. A moment is
// therefore at the same position in each, and a page can overlay marks ([Timeline.Fraction]). Colours come from one
// palette with a light and a dark theme. Equal input gives equal bytes.
//
// An [Overview] has a wider margin for the names of its rows, and returns the positions that a page needs.
//
// The package takes plain data. It reads no files and knows nothing of verdicts.
package plots
