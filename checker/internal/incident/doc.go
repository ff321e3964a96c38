// Package incident says how bad the mismatches of a violated property are, and groups them. With v2 as the last write:
//
//	          |<- bound ->|
//	late      v1 v1 v1 v1 v1 v1 v2 v2 v2
//	stuck     v1 v1 v1 v1 v1 v1 v1 v1 v1
//	wrong     v1 v2 v2 v2 v2 v1 v2 v2 v2    no delay explains a step back
//
// It looks only at the mismatches that a property has found and no tolerance excuses.
package incident
