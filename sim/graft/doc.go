// Package graft puts declarations of ours in the place of others' in copies of their Go packages, without holding any
// of their text.
//
// Ours stand in ordinary Go files, in folders named as the packages are. Whatever they declare at the top level is cut
// out of the original, by its name; all else of it stays, on the lines where it was. Comments of this form say more:
//
//	//graft:keep NAME     before a function: the original is kept as NAME, so that ours can call it
//	//graft:embed TYPE    before a struct: it is embedded in that of the original
//	//graft:drop NAME…    these go without anything of ours in their place; a NAME that ends in .go is a file
//	//graft:take FILE…    these files are built, whatever systems they are for
//	//graft:inline NAME…  these functions lose their go:noinline
//
// In assembler files, functions that ours declare are cut out likewise.
//
// What ours were written to replace is known by hashes, for each release of the original that somebody has looked at
// (Accepted). Another release fits if all that ours touch is as in one of those, whatever else of it has changed.
//
// Its place in the house: packages guest and unchecked build with what it makes. It must not know what for.
package graft
