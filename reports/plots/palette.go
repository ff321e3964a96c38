package plots

import (
	"fmt"
	"image/color"
	"regexp"
	"strconv"
	"strings"
)

// hue is a named colour with a light and a dark value. Pictures are drawn with the light one. Picture.Inline replaces
// that by the CSS variable --plot-<name>, so light values must be unique.
type hue struct{ name, light, dark string }

// The palette. Outcomes and nodes take hues that people with the common kinds of colour blindness can tell apart;
// outcomes differ in shape as well.
var (
	ink    = hue{"ink", "#1F2328", "#E6E8EB"}
	faint  = hue{"faint", "#6B7280", "#9BA3AF"}
	rule   = hue{"rule", "#E3E6EA", "#30363D"}
	paper  = hue{"paper", "#FFFFFE", "#14181D"}
	good   = hue{"good", "#2E7D4F", "#5CBF87"}
	calm   = hue{"calm", "#B4D3C0", "#2C5740"}
	bad    = hue{"bad", "#C62F2D", "#FF7B72"}
	unsure = hue{"unsure", "#B87503", "#E3A93B"}
	hung   = hue{"hung", "#EDAE3C", "#C9962F"}
	wrong  = hue{"wrong", "#7340A8", "#C4A0EE"}
	quiet  = hue{"quiet", "#C9D2DD", "#3D4856"}
	absent = hue{"absent", "#E7EAEE", "#252B33"}
	gone   = hue{"gone", "#58616D", "#8B95A3"}

	faultNetwork    = hue{"fault-network", "#D9881A", "#D9881B"}
	faultMachine    = hue{"fault-machine", "#64748C", "#8FA1BA"}
	faultClock      = hue{"fault-clock", "#8A4FC4", "#B48AE0"}
	faultDisk       = hue{"fault-disk", "#8C5A2B", "#C99A6B"}
	faultMembership = hue{"fault-membership", "#2B7A8C", "#6BB8C9"}
	faultDefect     = hue{"fault-defect", "#B0305C", "#E27B9F"}
	faultScheduling = hue{"fault-scheduling", "#5F8A1E", "#A5CC62"}
	outage          = hue{"outage", "#5B1230", "#F5B8CC"}

	nodeHues = []hue{
		{"node-1", "#1F6FB5", "#62A8E5"},
		{"node-2", "#D96C10", "#F0954A"},
		{"node-3", "#138A83", "#48C2BA"},
		{"node-4", "#9B3F86", "#D685C4"},
		{"node-5", "#7A6A12", "#C4B14B"},
		{"node-6", "#4B57B8", "#929CF0"},
		{"node-7", "#A3473C", "#E08C81"},
	}
)

func palette() []hue {
	return append([]hue{
		ink, faint, rule, paper, good, calm, bad, unsure, hung, wrong, quiet, absent, gone,
		faultNetwork, faultMachine, faultClock, faultDisk, faultMembership, faultDefect, faultScheduling, outage,
	}, nodeHues...)
}

// nodeHue returns the colour of the i-th node. Colours repeat when there are many.
func nodeHue(i int) hue { return nodeHues[i%len(nodeHues)] }

// solid returns the opaque light value.
func (h hue) solid() color.Color { return h.faded(1) }

func (h hue) faded(opacity float64) color.Color {
	rgb := channels(h.light)
	return color.NRGBA{R: rgb[0], G: rgb[1], B: rgb[2], A: uint8(opacity*255 + 0.5)}
}

// channels parses #RRGGBB.
func channels(value string) [3]uint8 {
	rgb, err := strconv.ParseUint(value[1:], 16, 32)
	if err != nil {
		panic(fmt.Sprintf("palette: colour %q must be #RRGGBB", value))
	}
	return [3]uint8{uint8(rgb >> 16), uint8(rgb >> 8), uint8(rgb)}
}

// Variables returns the palette as CSS custom properties, "--plot-ink:#1F2328;…", for a light or a dark page.
func Variables(dark bool) string {
	var css strings.Builder
	for _, h := range palette() {
		value := h.light
		if dark {
			value = h.dark
		}
		fmt.Fprintf(&css, "--plot-%s:%s;", h.name, value)
	}
	return css.String()
}

// painted matches a colour with its property, at the end of a text.
var painted = regexp.MustCompile(`(fill|stroke):(#[0-9A-F]{6})$`)

// themed makes a picture follow the page's theme.
func themed(svg string) string {
	const colour, longest = len(":#RRGGBB"), len("stroke:#RRGGBB")
	var out strings.Builder
	out.Grow(len(svg) + len(svg)/8)
	known := map[string]string{}
	// Most of a picture is coordinates, on which the expression would be slow.
	for at := strings.Index(svg, ":#"); at >= 0 && at+colour <= len(svg); at = strings.Index(svg, ":#") {
		end := at + colour
		start := max(0, end-longest)
		paint := svg[start:end]
		if _, ok := known[paint]; !ok {
			known[paint] = painted.ReplaceAllStringFunc(paint, themedPaint)
		}
		out.WriteString(svg[:start])
		out.WriteString(known[paint])
		svg = svg[end:]
	}
	out.WriteString(svg)
	return out.String()
}

// themedPaint replaces the colour in a text such as "fill:#1F2328" by the palette's variable, if there is one.
func themedPaint(paint string) string {
	property, value, _ := strings.Cut(paint, ":")
	for _, h := range palette() {
		if sameColour(h.light, value) {
			return property + ":var(--plot-" + h.name + ")"
		}
	}
	return paint
}

// sameColour reports whether two colours are equal up to the rounding of alpha premultiplication.
func sameColour(one, other string) bool {
	a, b := channels(one), channels(other)
	for i := range a {
		if max(a[i], b[i])-min(a[i], b[i]) > 3 {
			return false
		}
	}
	return true
}
