// Package applaunch says how a team's own applications are started: their command lines, their files and their secrets.
package applaunch
