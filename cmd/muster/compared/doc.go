// Package compared compares what the clients of different registries experience in the same scenarios.
//
// It reads the folders of live or simulated runs, and treats all stages and registries the same way.
package compared
