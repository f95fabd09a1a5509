package bench

import (
	"encoding/xml"
	"testing"
)

func TestPlotKeepsItsPointsOnTheAxes(t *testing.T) {
	image := drawPlot([]plotPanel{
		{"without TLS", []plotPoint{{10, 400, [2]float64{1.5, 0.04}, [2]float64{4, 2}}}},
		{"with TLS", []plotPoint{{75, 3000, [2]float64{60, 2}, [2]float64{1200, 9}}}},
	})
	var svg struct {
		Points []struct {
			Y float64 `xml:"cy,attr"`
		} `xml:"g>circle"`
	}
	if err := xml.Unmarshal(image, &svg); err != nil || len(svg.Points) != 8 {
		t.Fatalf("%d points, want 8: %v", len(svg.Points), err)
	}
	for i, p := range svg.Points {
		if p.Y < axisTop || p.Y > axisBottom {
			t.Errorf("point %d is outside of the axes, at %v", i, p.Y)
		}
	}
	if p99, median := svg.Points[0].Y, svg.Points[1].Y; p99 >= median {
		t.Errorf("p99 is at %v, not above the median at %v", p99, median)
	}
}
