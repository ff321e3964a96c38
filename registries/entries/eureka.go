package entries

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"strings"

	"muster/registries"
)

func readEureka(ctx context.Context, dial registries.Dial, address, service string) (entries []string, _ error) {
	var all struct {
		Applications struct {
			Application []struct {
				Name     string
				Instance []struct {
					InstanceID, IPAddr, HostName, Status string
					Port                                 struct {
						Number json.Number `json:"$"`
					}
				}
			}
		}
	}
	err := registries.AskJSON(ctx, dial, http.MethodGet, "http://"+address+"/eureka/apps/", "", &all)
	for _, application := range all.Applications.Application {
		if service == "" {
			entries = append(entries, application.Name)
		}
		for _, i := range application.Instance {
			if strings.EqualFold(application.Name, service) && i.Status == "UP" {
				at := i.IPAddr
				if i.Port.Number != "" {
					at = net.JoinHostPort(at, i.Port.Number.String())
				}
				entries = append(entries, fmt.Sprintf("%s (%s, %s)", i.InstanceID, at, i.HostName))
			}
		}
	}
	return entries, err
}
