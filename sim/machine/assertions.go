package machine

// AssertionsPath is a write-only device for a program's assertions. It is not on the disk, so that no disk fault,
// crash or restart loses a record.
const AssertionsPath = "/dev/assertions"

// AssertionsStream is the stream with which Kernel.Print receives the lines written to AssertionsPath.
const AssertionsStream = 3
