package entries

import (
	"context"
	"fmt"
	"net/http"
	"strings"

	"muster/registries"
)

func readEureka(ctx context.Context, dial registries.Dial, address, service string) (entries []string, _ error) {
	var all struct {
		Applications struct {
			Application []struct {
				Name     string
				Instance []struct{ InstanceID, IPAddr, HostName, Status string }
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
				entries = append(entries, fmt.Sprintf("%s (%s, %s)", i.InstanceID, i.IPAddr, i.HostName))
			}
		}
	}
	return entries, err
}
