// Package requests judges whether nodes answer the requests that they must serve, and in the form of their API.
package requests
