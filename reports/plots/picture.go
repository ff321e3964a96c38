package plots

import (
	"bytes"
	"fmt"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/vgsvg"

	"muster/model/words"
)

// Picture is one drawn picture.
type Picture struct {
	// Name is a file name without extension: "latency".
	Name string
	// Title and Caption say what it shows and how to read it.
	Title   string
	Caption string
	// Series names what is drawn, panel by panel, in the order of the legends: "persistent writes: ok".
	Series []string
	// SVG is a standalone document in light colours.
	SVG []byte
}

// Inline returns the picture as an SVG element for a page. It scales to its container, follows the page's theme and has
// an accessible label.
func (p Picture) Inline() string {
	_, svg, _ := strings.Cut(string(p.SVG), "<svg ")
	opening, rest, _ := strings.Cut(svg, ">")
	_, box, _ := strings.Cut(opening, `viewBox="`)
	box, _, _ = strings.Cut(box, `"`)
	return fmt.Sprintf(`<svg role="img" aria-label="%s" viewBox="%s">%s`,
		escapeAttribute.Replace(p.Title), box, themed(rest))
}

var escapeAttribute = strings.NewReplacer("&", "&amp;", `"`, "&quot;", "<", "&lt;", ">", "&gt;")

// Sizes in points. The data area runs from marginLeft to width - marginRight.
const (
	width       vg.Length = 960
	marginLeft  vg.Length = 66
	marginRight vg.Length = 16
	titleHeight vg.Length = 19
	axisHeight  vg.Length = 30
	textSize    vg.Length = 10.5
)

// entry is one line of a legend.
type entry struct {
	label string
	hue   hue
	mark  mark
}

func (e entry) width() vg.Length { return 12 + widthOf(e.label) + 12 }

// drawLegend draws entries in one line, which begins at a point of its baseline.
func drawLegend(c draw.Canvas, entries []entry, at vg.Point) {
	label := style(faint)
	label.YAlign = draw.YBottom
	for _, e := range entries {
		e.mark.draw(&c, e.hue, at.Add(vg.Point{X: 4, Y: 4}))
		c.FillText(label, at.Add(vg.Point{X: 12}), e.label)
		at.X += e.width()
	}
}

// panel is one plot of a picture. Panels are stacked and share the horizontal axis.
type panel struct {
	title  string
	legend []entry
	height vg.Length
	// left is the left margin, the same in all panels of a picture.
	left vg.Length
	plot *plot.Plot
	// notes return remarks after drawing, such as how many points were left out.
	notes []func() string
}

// newPanel makes a panel whose horizontal axis runs from xmin to xmax.
func newPanel(title string, height vg.Length, xmin, xmax float64) *panel {
	p := plot.New()
	p.BackgroundColor = nil
	p.X.Min, p.X.Max = xmin, xmax
	p.X.Padding, p.Y.Padding = 0, 0
	for _, axis := range []*plot.Axis{&p.X, &p.Y} {
		axis.Label.TextStyle = style(faint)
		tick := style(faint)
		tick.XAlign, tick.YAlign = axis.Tick.Label.XAlign, axis.Tick.Label.YAlign
		axis.Tick.Label = tick
		axis.Tick.LineStyle.Width = 0
		axis.Tick.Length = 4
		axis.LineStyle = draw.LineStyle{Color: rule.solid(), Width: 0.8}
	}
	p.Y.LineStyle.Width = 0
	return &panel{title: title, height: height, left: marginLeft, plot: p}
}

// widthOf returns a label's width with some slack, because browsers may use a wider font.
func widthOf(label string) vg.Length { return 1.12 * style(ink).Width(label) }

func style(h hue) text.Style {
	return text.Style{
		Color:   h.solid(),
		Font:    font.Font{Typeface: "Liberation", Variant: "Sans", Size: textSize},
		Handler: plot.DefaultTextHandler,
	}
}

// render stacks panels below an optional header.
func render(name, title, caption string, header faultLabels, panels ...*panel) Picture {
	return renderIn(width, name, title, caption, header, panels...)
}

// renderIn is like render, for a picture of any width.
func renderIn(width vg.Length, name, title, caption string, header faultLabels, panels ...*panel) Picture {
	picture := Picture{Name: name, Title: title, Caption: caption}
	height := axisHeight + header.height()
	for _, p := range panels {
		height += titleHeight + p.height
	}
	svg := vgsvg.New(width, height)
	whole := draw.New(svg)
	whole.SetColor(paper.solid())
	whole.Fill(whole.Rectangle.Path())

	header.draw(whole, whole.Max.Y)
	top := whole.Max.Y - header.height()
	for i, p := range panels {
		bottom := top - titleHeight - p.height
		if i == len(panels)-1 {
			bottom -= axisHeight
		} else {
			p.plot.X.Tick.Marker = plot.ConstantTicks{}
			p.plot.X.Label.Text = ""
		}
		p.draw(whole, bottom, top-titleHeight)
		p.drawTitle(whole, top-titleHeight)
		top = bottom
		for _, e := range p.legend {
			picture.Series = append(picture.Series, strings.TrimPrefix(p.title+": "+e.label, ": "))
		}
	}
	var out bytes.Buffer
	if _, err := svg.WriteTo(&out); err != nil {
		panic(fmt.Sprintf("plots: writing %s to a buffer: %v", name, err)) // writes to a bytes.Buffer never fail
	}
	// The font is not embedded, so name fallbacks with the same metrics.
	picture.SVG = bytes.ReplaceAll([]byte(words.Visible(out.String())),
		[]byte("font-family:Liberation Sans;font-variant:normal;font-weight:normal;font-style:normal"),
		[]byte("font-family:'Liberation Sans',Arial,Helvetica,sans-serif"))
	return picture
}

// draw aligns the plot's data area with the shared margins. gonum sizes label space per plot, so the canvas is adjusted
// iteratively.
func (p *panel) draw(whole draw.Canvas, bottom, top vg.Length) {
	c := whole
	c.Min.Y, c.Max.Y = bottom, top
	for range 4 {
		data := p.plot.DataCanvas(c)
		c.Min.X += p.left - data.Min.X
		c.Max.X += (whole.Max.X - marginRight) - data.Max.X
	}
	p.plot.Draw(c)
}

func (p *panel) drawTitle(whole draw.Canvas, bottom vg.Length) {
	title := style(ink)
	title.YAlign = draw.YBottom
	baseline := bottom + 4
	at := p.left
	if p.title != "" {
		whole.FillText(title, vg.Point{X: at, Y: baseline}, p.title)
		at += widthOf(p.title) + 14
	}
	drawLegend(whole, p.legend, vg.Point{X: at, Y: baseline})
	var notes []string
	for _, note := range p.notes {
		if said := note(); said != "" {
			notes = append(notes, said)
		}
	}
	if len(notes) > 0 {
		label := style(faint)
		label.XAlign = draw.XRight
		label.YAlign = draw.YBottom
		whole.FillText(label, vg.Point{X: whole.Max.X - marginRight, Y: baseline}, strings.Join(notes, "; "))
	}
}
