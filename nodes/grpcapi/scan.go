package grpcapi

import (
	"muster/nodes/jsonscan"
	"muster/nodes/rpc"
)

// The fields that are read from a registration; see ReadPlain.
var (
	registrationFields = []string{"requestId", "headers", "namespace", "serviceName", "groupName", "type", "instance"}
	instanceFields     = []string{
		"instanceId", "ip", "port", "weight", "healthy", "enabled", "ephemeral", "clusterName",
		"metadata", "serviceName",
	}
)

// ReadPlain is the fast path for decoding a registration (see rpc.Plain). Registrations dominate a busy node's work,
// and encoding/json would double their cost.
func (r *InstanceRequest) ReadPlain(body []byte) bool {
	s := jsonscan.New(body)
	for field := range s.Object(registrationFields) {
		switch field {
		case "requestId":
			r.RequestID = s.Text()
		case "headers":
			r.Headers = s.Texts()
		case "namespace":
			r.Namespace = scanText(s)
		case "serviceName":
			r.Service = scanText(s)
		case "groupName":
			r.Group = scanText(s)
		case "type":
			r.Type = scanText(s)
		case "instance":
			r.Instance = new(instance)
			r.Instance.scan(s)
		}
	}
	if !s.Ended() {
		*r = InstanceRequest{}
		return false
	}
	return true
}

func (i *instance) scan(s *jsonscan.Scanner) {
	*i = newInstance()
	for field := range s.Object(instanceFields) {
		switch field {
		case "instanceId":
			i.ID = s.Text()
		case "ip":
			i.IP = scanText(s)
		case "port":
			i.Port = s.Int()
		case "weight":
			i.Weight = s.Float()
		case "healthy":
			i.Healthy = s.Bool()
		case "enabled":
			i.Enabled = s.Bool()
		case "ephemeral":
			i.Ephemeral = s.Bool()
		case "clusterName":
			i.Cluster = scanText(s)
		case "metadata":
			i.Metadata = s.Texts()
		case "serviceName":
			i.Service = scanText(s)
		}
	}
}

func scanText(s *jsonscan.Scanner) *string {
	text := s.Text()
	return &text
}

var _ rpc.Plain = &InstanceRequest{}
