// Package names is a world's DNS server (RFC 1035).
//
// Guests use Go's own resolver, which sends UDP queries to the address in /etc/resolv.conf. A Table is plain data and
// knows nothing of machines or the network.
package names
