package membership

import "muster/nodes/rpc"

// MemberReportRequest tells a peer that the sender is alive.
type MemberReportRequest struct {
	Node ReportedMember `json:"node"`
}

// MemberReportResponse describes the receiver of a MemberReportRequest.
type MemberReportResponse struct {
	rpc.Result
	Node ReportedMember `json:"node"`
	// IsHalfOpen is set if the receiver keeps the sender DOWN, because its own reports fail. Older nodes send none.
	IsHalfOpen bool `json:"halfOpen,omitempty"`
}

// ReportedMember is a member as it describes itself (Nacos: Member, as far as peers need it).
type ReportedMember struct {
	IP      string `json:"ip"`
	Port    int    `json:"port"`
	State   State  `json:"state"`
	Address string `json:"address"`
	// Checksum is that of Config.Checksum. Only requests have it.
	Checksum string `json:"checksum,omitempty"`
}
