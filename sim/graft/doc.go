// Package graft patches copies of third-party Go packages by replacing declarations by name. The patch contains none of
// the original's text.
//
// A patch consists of ordinary Go files, in folders named like the original packages. Each top-level declaration
// removes the original's declaration of the same name. Everything else keeps its line number. Directives do more:
//
//	//graft:keep NAME     before a function: rename the original to NAME, so that the patch can call it
//	//graft:embed TYPE    before a struct: embed it at the end of the original's struct TYPE
//	//graft:drop NAME…    remove these declarations, or files if NAME ends in .go
//	//graft:take FILE…    build these files regardless of their build constraints
//	//graft:inline NAME…  remove go:noinline from these functions
//	//graft:begin F NAME… make these functions begin with a call of F, or with the call F(A,B)
//
// Several calls that begin one function come in the order of their files' names. Assembly functions are replaced by
// name too.
//
// [Accepted] holds the hashes of the touched declarations in each reviewed release of the original. Another release
// fits if every touched declaration matches one of them.
//
// Packages guest and unchecked use it. It must not know what their patches are for.
package graft
