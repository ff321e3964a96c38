package live

import (
	"context"
	"fmt"

	"muster/internal/runner/target"
	"muster/registries/nacos"
)

// optionAPI is the key in run.Run.Options for the part of Nacos's API that the clients used.
const optionAPI = "api"

// detectAPI asks a running node of a Nacos release which API the clients must use. It does nothing for other systems.
func (s *Stage) detectAPI(ctx context.Context, node string) (err error) {
	release := s.options.Release
	if release == nil || release.Facts().Name != (nacos.Registry{}).Facts().Name {
		return nil
	}
	cluster := target.NacosAPI{URLs: []string{"http://" + s.host.address(node)}, Dial: s.host.dial(node)}
	if s.api, err = cluster.Detect(ctx); err != nil {
		return fmt.Errorf("live stage: %s: %w", release, err)
	}
	return nil
}
