package main

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"strings"
	"time"

	"muster/model"
	"muster/model/api"
)

// This file holds what providers do with the Omissions, Extremes and Lapses of a model.Variety.

const (
	// A churn has a write in each churnPace. It lasts for longer than the default bound of a sync.
	churnPace, churnLasts = 300 * time.Millisecond, 7 * time.Second
	// A gap in the heartbeats may end before the instance is unhealthy, or after it is removed. Rarer heartbeats than
	// usualHeartbeat make it longer.
	shortestGap, longestGap, usualHeartbeat = 10 * time.Second, 50 * time.Second, 5 * time.Second
	// On average, one in gapEvery heartbeats is followed by a gap.
	gapEvery = 12
	// patchAfter is when every node should have an update, so that it is certain what the next one keeps.
	patchAfter = 6 * time.Second
	// paddingKey holds what brings metadata to a length.
	paddingKey = "padding"
)

// padded returns a name with the given length, unless it is longer.
func padded(name string, length int) string {
	return name + strings.Repeat("x", max(length-len(name), 0))
}

// paddedTo returns a copy of metadata with the given api.MetadataLength.
func paddedTo(metadata map[string]string, length int) map[string]string {
	longer := map[string]string{}
	maps.Copy(longer, metadata)
	longer[paddingKey] = ""
	longer[paddingKey] = padded("", length-api.MetadataLength(longer))
	return longer
}

// withBallast returns a copy of metadata with the greatest length. For model.Variety.Basic it has two long values,
// because Consul limits each.
func withBallast(metadata map[string]string, basic bool) map[string]string {
	if basic {
		metadata = maps.Clone(metadata)
		metadata["filler"] = padded("", api.MaxMetadata/2)
	}
	return paddedTo(metadata, api.MaxMetadata)
}

// awkwardName draws a name for a service beside "orders". It differs from that only in case, or contains separators.
func (p process) awkwardName() string {
	random := p.stream("awkward name")
	name := oneOf(random, "Orders", "providers:org.shop.Orders:1.0.0:", "orders@east_2.v1")
	if random.IntN(2) == 0 && p.load.Variety.NewestAPI > 1 { // Nacos 1.x allows no other characters
		name = oneOf(random, "orders#2##b", "orders/v2+a&b=%41", "orders,(é)*$")
	}
	return name
}

// addAwkwardText sometimes adds a generated value to metadata, and sometimes a generated key.
func addAwkwardText(random *rand.Rand, metadata map[string]string) {
	if random.IntN(2) == 0 {
		metadata[oneOf(random, "zone", "Zone", api.Text(random))] = api.Text(random)
	}
}

// placeAtLimits gives the instances of the first providers unusual addresses and clusters.
func placeAtLimits(i *model.Instance, provider int) {
	switch provider {
	case 1:
		i.Port = api.MaxPort
	case 2:
		i.Port, i.Cluster = 1, padded("west", api.MaxCluster)
	case 3:
		i.IP = "fd00:4::3"
	case 4: // as a text, its address is a prefix of the first one
		i.IP, i.Port = addressOf(4, 1), api.MaxPort/10
	}
}

// redrawUnusual sometimes replaces the content of an instance by defaults, which a request may omit, or by extremes.
func (p *provider) redrawUnusual(i *model.Instance) {
	v := p.shared.load.Variety
	if v.Omissions && p.random.IntN(4) == 0 {
		i.Weight = 1
	}
	if v.Omissions && p.random.IntN(8) == 0 {
		i.Metadata = map[string]string{}
	}
	if v.Basic && v.Ballast && p.random.IntN(2) == 0 {
		i.Metadata = withBallast(i.Metadata, true)
	}
	if v.Extremes && p.random.IntN(4) == 0 {
		i.Weight = oneOf(p.random, 0, api.MinWeight, api.MaxWeight)
	}
	if v.Extremes && p.random.IntN(10) == 0 {
		i.Metadata = paddedTo(i.Metadata, api.MaxMetadata-p.random.IntN(2))
	}
}

// exceedLimit sometimes registers an instance with metadata that are one character too long. If the node refuses, that
// must have no effect. A connection would repeat the refused request for ever, so only providers without one try.
func (p *provider) exceedLimit(ctx context.Context, o *offer) {
	if p.shared.load.Variety.Extremes && p.connection == nil && p.free(o) && p.random.IntN(16) == 0 {
		long := o.instance
		long.Metadata = paddedTo(long.Metadata, api.MaxMetadata+1)
		p.send(ctx, o, model.Register, long)
	}
}

// churn registers an instance again and again. A node that waits for a pause in the changes then never passes one on.
func (p *provider) churn(ctx context.Context, o *offer) {
	for end := time.Now().Add(churnLasts); time.Now().Before(end) && p.free(o) && p.isWorking(); {
		p.register(ctx, o, p.version())
		if !p.maintainUntil(ctx, time.Now().Add(churnPace)) {
			return
		}
	}
}

// afterHeartbeat sometimes stops the heartbeats of an instance for a while, or updates a part of its values.
func (p *provider) afterHeartbeat(ctx context.Context, o *offer) {
	switch v := p.shared.load.Variety; {
	case !p.isWorking():
	case v.Lapses && p.canSkipHeartbeats() && p.random.IntN(gapEvery) == 0:
		gap := shortestGap + time.Duration(p.random.Int64N(int64(longestGap-shortestGap)))
		o.due = time.Now().Add(gap * max(p.shared.load.BeatInterval/usualHeartbeat, 1))
	case v.Omissions && v.Patches && !o.edited && p.free(o) && time.Since(o.overridden) > patchAfter:
		p.override(ctx, o, p.version())
	}
}

// canSkipHeartbeats reports whether an instance gets no sign of life but the provider's heartbeats.
func (p *provider) canSkipHeartbeats() bool {
	return p.connection == nil && (p.foreign == nil || !p.foreign.renewsItself)
}

// drawKept returns the parts that an update leaves out; see model.Record.Names. A part that has its default would not
// show whether it was kept, so such updates often disable the instance.
func (p *provider) drawKept(o *offer, update *model.Instance) []string {
	if !p.shared.load.Variety.Omissions {
		return nil
	}
	update.Enabled = p.random.IntN(2) == 0
	if time.Since(o.overridden) <= patchAfter {
		return nil
	}
	kept := []string{model.KeepsEnabled, model.KeepsMetadata, model.KeepsWeight}
	p.random.Shuffle(len(kept), func(i, j int) { kept[i], kept[j] = kept[j], kept[i] })
	return kept[:1+p.random.IntN(2)]
}

// isWorking reports whether the clients have not stopped, and are not in their quiet phase.
func (p *provider) isWorking() bool {
	now := time.Since(p.began)
	at, working := active(p.shared.load, now)
	return working && at == now && !p.mustStop()
}

// version identifies the provider's next write.
func (p *provider) version() string { return fmt.Sprintf("%s-%d", p.name, p.worker.number()) }
