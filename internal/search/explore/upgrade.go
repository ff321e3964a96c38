package explore

// The corpora of earlier releases have cases that searches no longer draw.
const (
	// tourCase is the kind of a case with several pairs of faults.
	tourCase = "tour"
	// maxNodes is the size of their largest clusters.
	maxNodes = 7
)
