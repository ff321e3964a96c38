package run

// Change is a setting, a flag or an environment variable that muster has given the nodes, although the user did not
// ask for it. Names, addresses, members and folders are not counted.
type Change struct {
	// Name is as in the server's manual. It begins with NODE/ if only that node has the change.
	Name  string `json:"name"`
	Value string `json:"value"`
	// Default is the server's own value. It is empty if there is none, or if muster does not know it.
	Default string `json:"default,omitempty"`
	Why     string `json:"why"`
	// Notable is set if it affects timing, membership, durability or features. Summaries name such a change.
	Notable bool `json:"notable,omitempty"`
	// Optional is set if a run that starts from the server's own defaults does not have it.
	Optional bool `json:"optional,omitempty"`
}
