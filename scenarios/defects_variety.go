package scenarios

// varietyDefects are the defects that only the clients of a model.Variety can notice.
var varietyDefects = []Defect{
	{
		"registry/pushAcrossNamespaces", "a push also goes to the subscribers of that name in other namespaces",
		"an index whose key lacks the namespace", "whole-registry (varied): scoped",
	},
	{
		"registry/changeDuringPush", "a change is pushed only to the recipients of a push that is already scheduled",
		"merging two delayed tasks without their recipients", "connections-whole-registry (varied): pushed",
	},
	{
		"registry/unsubscribeAll", "ending one subscription of a connection ends all of them",
		"cleaning up by client, not by subscription", "connections-whole-registry (varied): pushed",
	},
	{
		"registry/leaseNotRenewed", "queries do not renew the lease of a UDP subscription",
		"a time that is set only on creation", "whole-registry (varied): pushed",
	},
	{
		"registry/snapshotEnables", "disabled persistent instances are enabled after a snapshot is restored",
		"a field with a default that the snapshot lacks", "whole-registry (varied): as-written",
	},
	{
		"registry/snapshotWithoutThreshold", "services lose their protect threshold when a snapshot is restored",
		"a field that the snapshot lacks", "whole-registry (varied): services",
	},
}
