package membership

import (
	"time"

	"muster/nodes/imitation"
)

// Behind a stateful firewall, one node reaches another that cannot reach it:
//
//	n1 ──► n2     n1's reports get answers, and make it UP at n2
//	n1 ◄─/─ n2    n2's reports fail, and so do its syncs
//
// n1 would leave a share of the clients to n2, and never learn of them. So if n2's reports keep failing, it holds n1
// DOWN whatever n1 sends, and says so in its responses. Both then treat the link as cut, until n2 gets a response.

// noteUnanswered counts a failed report. Once too many have failed, the member's own reports no longer make up for
// them. The caller holds mu.
func (m *Membership) noteUnanswered(member *Member) {
	if m.config.Imitate.Has(imitation.TrustsOwnView) {
		return
	}
	member.unanswered++
	keepsReporting := member.revivals > 1 // after a heal, one report may still fail that was sent before it
	hasFailedTooOften := member.unanswered > m.config.FailuresAllowed
	if keepsReporting && hasFailedTooOften {
		member.isHalfOpen = true
		member.Failures = max(member.Failures, member.unanswered)
	}
}

// owesResponse reports whether the last report to the member has failed, whatever it has sent since.
func (m Member) owesResponse() bool { return m.unanswered > 0 }

// noteReport handles a peer's report, and reports whether the peer stays DOWN.
func (m *Membership) noteReport(peer ReportedMember) (isHalfOpen bool) {
	m.update(peer.Address, "", func(member *Member) {
		isHalfOpen = member.isHalfOpen
		if member.State != Up {
			member.revivals++
		}
	})
	if !isHalfOpen {
		m.alive(peer.Address, peer.State)
	}
	return isHalfOpen
}

// noteResponse handles a peer's response to a report.
func (m *Membership) noteResponse(peer string, response MemberReportResponse) {
	m.update(peer, "it cannot reach this node", func(member *Member) {
		member.unanswered = 0
		member.revivals = 0
		member.isHalfOpen = false
		if response.IsHalfOpen {
			member.State = Down
			member.Failures = max(member.Failures, m.config.FailuresAllowed) + 1
			member.Refreshed = time.Now()
			member.starting = response.Node.State == starting
		}
	})
	if !response.IsHalfOpen {
		m.alive(peer, response.Node.State)
	}
}
