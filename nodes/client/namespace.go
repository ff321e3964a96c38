package client

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
)

// consolePrefix is where Nacos serves the API of its console.
const consolePrefix = "/nacos/v1/console"

// CreateNamespace creates a namespace that is named like its id (NamespaceController.createNamespace).
func (c *Client) CreateNamespace(ctx context.Context, route Route, id string) Answer {
	return c.call(ctx, route, writeNamespace(http.MethodPost,
		url.Values{"customNamespaceId": {id}, "namespaceName": {id}}))
}

// DeleteNamespace deletes a namespace. Its services stay (NamespaceController.deleteNamespace).
func (c *Client) DeleteNamespace(ctx context.Context, route Route, id string) Answer {
	return c.call(ctx, route, writeNamespace(http.MethodDelete, url.Values{"namespaceId": {id}}))
}

// writeNamespace returns a request that succeeds with "true". The answer "false" gives no reason, so the outcome is
// then unknown.
func writeNamespace(method string, parameters url.Values) request {
	return request{
		method: method, prefix: consolePrefix, path: "/namespaces", parameters: parameters, write: true,
		accept: func(body []byte) error {
			if string(body) != "true" {
				return fmt.Errorf("the answer must be \"true\", got %s", quote(body))
			}
			return nil
		},
	}
}

// ListNamespaces returns the sorted ids of the namespaces that were created (NamespaceController.getNamespaces).
func (c *Client) ListNamespaces(ctx context.Context, route Route) ([]string, Answer) {
	var ids []string
	answer := c.call(ctx, route, request{
		method: http.MethodGet, prefix: consolePrefix, path: "/namespaces",
		accept: func(body []byte) error {
			var listed struct {
				Data []struct {
					ID string `json:"namespace"`
				} `json:"data"`
			}
			if err := json.Unmarshal(body, &listed); err != nil || listed.Data == nil {
				return fmt.Errorf("the answer must be an object with the list data, got %s", quote(body))
			}
			for _, namespace := range listed.Data {
				if namespace.ID != "" { // the built-in one
					ids = append(ids, namespace.ID)
				}
			}
			return nil
		},
	})
	slices.Sort(ids)
	return ids, answer
}
