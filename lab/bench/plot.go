package bench

import (
	"bytes"
	"fmt"
	"math"
	"os"
)

// plotPanel is one chart of latency against load.
type plotPanel struct {
	title  string
	points []plotPoint
}

type plotPoint struct {
	load      int // in percent of Centrifugo's peak
	perSecond float64
	p50, p99  [2]float64 // ms, of Muster and Centrifugo
}

// The layout, in pixels. Coordinates are relative to a panel.
const (
	panelWidth, plotHeight = 420, 340
	axisLeft, axisRight    = 62, 400
	axisTop, axisBottom    = 62, 276
	axisMaxLoad            = 82
)

// The background is transparent, and these colors are readable on both white and black. A media query would follow the
// reader's system instead of the page's theme.
const plotTextColor = "#79828c"

var plotSeries = [2]struct{ name, color string }{{"Muster", "#2f81f7"}, {"Centrifugo", "#d4730f"}}

const p99Dashes = ` stroke-dasharray="5 4"`

func writePlot(file string, panels []plotPanel) error {
	return os.WriteFile(file, drawPlot(panels), 0o644)
}

// drawPlot returns an SVG image of the panels side by side, on one logarithmic scale.
func drawPlot(panels []plotPanel) []byte {
	var b bytes.Buffer
	fmt.Fprintf(&b, `<svg xmlns="http://www.w3.org/2000/svg" width="%d" height="%d" viewBox="0 0 %[1]d %[2]d" `+
		`font-family="system-ui, sans-serif" font-size="12" fill="%s" role="img">`+"\n",
		panelWidth*len(panels), plotHeight, plotTextColor)
	b.WriteString("<title>Delivery latency against load, for Muster and Centrifugo</title>\n")
	drawLegend(&b)
	scale := fitLogScale(panels)
	for i, panel := range panels {
		fmt.Fprintf(&b, `<g transform="translate(%d)">`+"\n", i*panelWidth)
		panel.drawAxes(&b, scale)
		for server, series := range plotSeries {
			panel.drawCurve(&b, scale, series.color, p99Dashes, func(p plotPoint) float64 { return p.p99[server] })
			panel.drawCurve(&b, scale, series.color, "", func(p plotPoint) float64 { return p.p50[server] })
		}
		b.WriteString("</g>\n")
	}
	b.WriteString("</svg>\n")
	return b.Bytes()
}

// logScale spans the milliseconds from 10^low to 10^high.
type logScale struct{ low, high int }

func fitLogScale(panels []plotPanel) logScale {
	s := logScale{0, 1}
	for _, panel := range panels {
		for _, p := range panel.points {
			s.low = min(s.low, int(math.Floor(math.Log10(min(p.p50[0], p.p50[1])))))
			s.high = max(s.high, int(math.Ceil(math.Log10(max(p.p99[0], p.p99[1])))))
		}
	}
	return s
}

func (s logScale) y(millis float64) float64 {
	return axisBottom - (math.Log10(millis)-float64(s.low))/float64(s.high-s.low)*(axisBottom-axisTop)
}

func (p plotPoint) x() float64 { return axisLeft + float64(p.load)/axisMaxLoad*(axisRight-axisLeft) }

func drawText(b *bytes.Buffer, x, y float64, anchor, text string) {
	fmt.Fprintf(b, `<text x="%.1f" y="%.1f" text-anchor="%s">%s</text>`+"\n", x, y, anchor, text)
}

func drawLegend(b *bytes.Buffer) {
	entry := func(x float64, name, color, dashes string) {
		fmt.Fprintf(b, `<path d="M%.0f 14h23" stroke="%s" stroke-width="2"%s/>`+"\n", x, color, dashes)
		drawText(b, x+28, 18, "start", name)
	}
	entry(axisLeft, plotSeries[0].name, plotSeries[0].color, "")
	entry(axisLeft+86, plotSeries[1].name, plotSeries[1].color, "")
	entry(axisLeft+196, "median", plotTextColor, "")
	entry(axisLeft+284, "p99", plotTextColor, p99Dashes)
}

func (panel plotPanel) drawAxes(b *bytes.Buffer, scale logScale) {
	fmt.Fprintf(b, `<text x="%d" y="%d" font-size="14" font-weight="600">Delivery latency %s</text>`+"\n",
		axisLeft, axisTop-14, panel.title)
	for power := scale.low; power <= scale.high; power++ {
		millis := math.Pow10(power)
		fmt.Fprintf(b, `<path d="M%d %.1fH%d" stroke="%s" stroke-opacity=".3"/>`+"\n",
			axisLeft, scale.y(millis), axisRight, plotTextColor)
		label := fmt.Sprintf("%g ms", millis)
		if millis >= 1000 {
			label = fmt.Sprintf("%g s", millis/1000)
		}
		drawText(b, axisLeft-6, scale.y(millis)+4, "end", label)
	}
	for _, p := range panel.points {
		drawText(b, p.x(), axisBottom+18, "middle", fmt.Sprintf("%d %%", p.load))
		drawText(b, p.x(), axisBottom+33, "middle", figure(math.Round(p.perSecond))+"/s")
	}
	drawText(b, (axisLeft+axisRight)/2, axisBottom+54, "middle", "Messages offered, as a share of Centrifugo's peak")
}

func (panel plotPanel) drawCurve(b *bytes.Buffer, scale logScale, color, dashes string, value func(plotPoint) float64) {
	var line []byte
	for _, p := range panel.points {
		line = fmt.Appendf(line, " %.1f,%.1f", p.x(), scale.y(value(p)))
		fmt.Fprintf(b, `<circle cx="%.1f" cy="%.1f" r="3" fill="%s"/>`+"\n", p.x(), scale.y(value(p)), color)
	}
	fmt.Fprintf(b, `<polyline points="%s" fill="none" stroke="%s" stroke-width="2"%s/>`+"\n",
		bytes.TrimSpace(line), color, dashes)
}
