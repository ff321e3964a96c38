// Package intake limits a port's connections, in total and per address, so that one client cannot crowd out the others.
//
// Package node wraps its four listeners with it. It must not know their protocols.
package intake
