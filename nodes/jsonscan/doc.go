// Package jsonscan reads JSON of a known shape without reflection, for the hot paths of nodes and clients.
//
// It gives up on anything unusual: surrogates, duplicate names, names in another case, null, unexpected types and
// invalid JSON. The caller then falls back to encoding/json. If Ended reports true, the result equals that of
// encoding/json; callers fuzz this.
//
// It must know nothing of its callers.
package jsonscan
