// Package model defines services and instances, the operations that clients invoke, and the history of a run.
// [PersistentService] specifies what a correct registry may answer.
//
// The package opens no sockets and reads no clocks. It must not import anything of this module outside model.
package model
