// Package mysqltest tests the MySQL health check against an in-process server (dolthub/go-mysql-server), and against
// MariaDB or MySQL if one is installed. It is a separate module to keep the database out of muster's dependencies.
package mysqltest
