package clients

import (
	"context"
	"maps"
	"math/rand/v2"
	"time"

	"muster/cmd/workload/internal/draw"
	"muster/cmd/workload/internal/naming"
	"muster/cmd/workload/internal/worker"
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

// paddedTo returns a copy of metadata with the given api.MetadataLength.
func paddedTo(metadata map[string]string, length int) map[string]string {
	longer := map[string]string{}
	maps.Copy(longer, metadata)
	longer[paddingKey] = ""
	longer[paddingKey] = naming.Padded("", length-api.MetadataLength(longer))
	return longer
}

// withBallast returns a copy of metadata with the greatest length. For model.Variety.Basic it has two long values,
// because Consul limits each.
func withBallast(metadata map[string]string, basic bool) map[string]string {
	if basic {
		metadata = maps.Clone(metadata)
		metadata["filler"] = naming.Padded("", api.MaxMetadata/2)
	}
	return paddedTo(metadata, api.MaxMetadata)
}

// awkwardName draws a name for a service beside "orders". It differs from that only in case, or contains separators.
func awkwardName(p worker.Config) string {
	random := draw.Stream(p.Seed, "awkward name")
	name := draw.OneOf(random, "Orders", "providers:org.shop.Orders:1.0.0:", "orders@east_2.v1")
	if random.IntN(2) == 0 && p.Load.Variety.NewestAPI > 1 { // Nacos 1.x allows no other characters
		name = draw.OneOf(random, "orders#2##b", "orders/v2+a&b=%41", "orders,(é)*$")
	}
	return name
}

// addAwkwardText sometimes adds a generated value to metadata, and sometimes a generated key.
func addAwkwardText(random *rand.Rand, metadata map[string]string) {
	if random.IntN(2) == 0 {
		metadata[draw.OneOf(random, "zone", "Zone", api.Text(random))] = api.Text(random)
	}
}

// placeAtLimits gives the instances of the first providers unusual addresses and clusters.
func placeAtLimits(i *model.Instance, provider int) {
	switch provider {
	case 1:
		i.Port = api.MaxPort
	case 2:
		i.Port, i.Cluster = 1, naming.Padded("west", api.MaxCluster)
	case 3:
		i.IP = "fd00:4::3"
	case 4: // as a text, its address is a prefix of the first one
		i.IP, i.Port = naming.Providers.Address(1), api.MaxPort/10
	}
}

// redrawUnusual sometimes replaces the content of an instance by defaults, which a request may omit, or by extremes.
func (p *provider) redrawUnusual(i *model.Instance) {
	v := p.Load.Variety
	if v.Omissions && p.Random.IntN(4) == 0 {
		i.Weight = 1
	}
	if v.Omissions && p.Random.IntN(8) == 0 {
		i.Metadata = map[string]string{}
	}
	if v.Basic && v.Ballast && p.Random.IntN(2) == 0 {
		i.Metadata = withBallast(i.Metadata, true)
	}
	if v.Extremes && p.Random.IntN(4) == 0 {
		i.Weight = draw.OneOf(p.Random, 0, api.MinWeight, api.MaxWeight)
	}
	if v.Extremes && p.Random.IntN(10) == 0 {
		i.Metadata = paddedTo(i.Metadata, api.MaxMetadata-p.Random.IntN(2))
	}
}

// exceedLimit sometimes registers an instance with metadata that are one character too long. If the node refuses, that
// must have no effect. A connection would repeat the refused request for ever, so only providers without one try.
func (p *provider) exceedLimit(ctx context.Context, o *offer) {
	if p.Load.Variety.Extremes && p.GRPC == nil && p.free(o) && p.Random.IntN(16) == 0 {
		long := o.instance
		long.Metadata = paddedTo(long.Metadata, api.MaxMetadata+1)
		p.send(ctx, o, model.Register, long)
	}
}

// churn registers an instance again and again. A node that waits for a pause in the changes then never passes one on.
func (p *provider) churn(ctx context.Context, o *offer) {
	for end := time.Now().Add(churnLasts); time.Now().Before(end) && p.free(o) && p.IsWorking(); {
		p.register(ctx, o, nextVersion(p.Worker))
		if !p.maintainUntil(ctx, time.Now().Add(churnPace)) {
			return
		}
	}
}

// afterHeartbeat sometimes stops the heartbeats of an instance for a while, or updates a part of its values.
func (p *provider) afterHeartbeat(ctx context.Context, o *offer) {
	switch v := p.Load.Variety; {
	case !p.IsWorking():
	case v.Lapses && p.canSkipHeartbeats() && p.Random.IntN(gapEvery) == 0:
		gap := shortestGap + time.Duration(p.Random.Int64N(int64(longestGap-shortestGap)))
		o.due = time.Now().Add(gap * max(p.Load.BeatInterval/usualHeartbeat, 1))
		o.lapsed = true
	case v.Omissions && v.Patches && !o.edited && p.free(o) && time.Since(o.overridden) > patchAfter:
		p.override(ctx, o, nextVersion(p.Worker))
	}
}

// canSkipHeartbeats reports whether an instance gets no sign of life but the provider's heartbeats.
func (p *provider) canSkipHeartbeats() bool {
	return p.GRPC == nil && (p.Driven == nil || !p.Driven.RenewsItself)
}

// drawKept returns the parts that an update leaves out; see model.Record.Names. A part that has its default would not
// show whether it was kept, so such updates often disable the instance.
func (p *provider) drawKept(o *offer, update *model.Instance) []string {
	if !p.Load.Variety.Omissions {
		return nil
	}
	update.Enabled = p.Random.IntN(2) == 0
	if time.Since(o.overridden) <= patchAfter {
		return nil
	}
	kept := []string{model.KeepsEnabled, model.KeepsMetadata, model.KeepsWeight}
	p.Random.Shuffle(len(kept), func(i, j int) { kept[i], kept[j] = kept[j], kept[i] })
	return kept[:1+p.Random.IntN(2)]
}
