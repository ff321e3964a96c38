// Package cache stores a client's instance lists in files, for a client that starts while no node answers. It is the
// failover cache of Nacos's clients (client/naming/backups, DiskCache).
//
// Packages beating and connected use it. It must not know where lists come from or which is newer.
package cache
