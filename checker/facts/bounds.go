package facts

// The keys, in a scenario file, of the bounds that an incident can exceed.
const (
	BoundConverge       = "converge"
	BoundDetect         = "detect"
	BoundElect          = "elect"
	BoundSync           = "sync"
	BoundPush           = "push"
	BoundUnhealthyAfter = "unhealthy_after"
	BoundRemovedAfter   = "removed_after"
	BoundExpirySlack    = "expiry_slack"
	BoundProbedDown     = "probed_down"
	BoundProbedUp       = "probed_up"
	BoundEmptyService   = "empty_service"
	BoundRecover        = "recover"
)

// BoundNames returns all of those keys.
func BoundNames() []string {
	return []string{
		BoundConverge, BoundDetect, BoundElect, BoundSync, BoundPush, BoundUnhealthyAfter, BoundRemovedAfter,
		BoundExpirySlack, BoundProbedDown, BoundProbedUp, BoundEmptyService, BoundRecover,
	}
}
