package self

// NoGoFlags is an environment entry that overrides the go command's default flags. The flags that make sets name
// muster's module, and -mod=mod would let the go command edit a go.mod. An empty value would not override go env -w.
const NoGoFlags = "GOFLAGS=-buildvcs=false"
