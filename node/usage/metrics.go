package usage

import (
	"context"
	"errors"
	"log/slog"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"muster/internal/sleep"
)

const (
	maxAppLabels = 20       // apps that get a series of their own
	otherApps    = "$other" // the label of all other apps, which is not a valid app name

	// After a measurement, the collector pauses for at least minPause, and until all its pauses add up to pauseFactor
	// times its work. That limits it to 1% of one CPU core.
	minPause    = time.Minute
	pauseFactor = 100
)

func newDesc(name, help string, labels ...string) *prometheus.Desc {
	return prometheus.NewDesc("muster_usage_"+name, help, labels, nil)
}

var (
	nodeDisk     = newDesc("node_disk_bytes", "Size of this node's database files.")
	shardDisk    = newDesc("shard_disk_bytes", "Estimated size on disk of this node's replica of a shard.", "shard")
	shardHistory = newDesc("shard_history_bytes", "Logical size of the room history in a shard.", "shard")
	appDisk      = newDesc("app_disk_bytes", "Estimated size of an app's rooms and users on this node's disk.", "app")
	appHistory   = newDesc("app_history_bytes", "Logical size of an app's room history on this node.", "app")
	largestRoom  = newDesc("largest_room_history_bytes", "Logical size of the largest room history on this node.")
	measuredAt   = newDesc("measured_timestamp_seconds", "When this node last measured its disk usage.")
)

// A Collector exports the usage of the replicas on one node. A scrape never reads the store: it returns the previous
// measurement and asks Run for a new one. A node that is not scraped measures nothing.
type Collector struct {
	meter   *Meter
	scraped chan struct{}
	latest  atomic.Pointer[[]prometheus.Metric]
}

// NewCollector returns a Collector, which has no metrics until Run has served the first scrape.
func NewCollector(meter *Meter) *Collector {
	return &Collector{meter: meter, scraped: make(chan struct{}, 1)}
}

// Describe implements prometheus.Collector.
func (c *Collector) Describe(out chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{
		nodeDisk, shardDisk, shardHistory, appDisk, appHistory, largestRoom, measuredAt,
	} {
		out <- d
	}
}

// Collect implements prometheus.Collector.
func (c *Collector) Collect(out chan<- prometheus.Metric) {
	if latest := c.latest.Load(); latest != nil {
		for _, metric := range *latest {
			out <- metric
		}
	}
	select {
	case c.scraped <- struct{}{}:
	default:
	}
}

// Run measures the node after scrapes until ctx ends.
func (c *Collector) Run(ctx context.Context, log *slog.Logger) {
	for {
		select {
		case <-c.scraped:
		case <-ctx.Done():
			return
		}
		start := time.Now()
		var paced pace
		metrics, err := c.measure(ctx, &paced)
		if err == nil {
			c.latest.Store(&metrics)
		} else if ctx.Err() == nil {
			log.Warn("cannot measure disk usage for the metrics", "error", err)
		}
		worked := time.Since(start) - paced.paused
		if !sleep.For(ctx, max(minPause, pauseFactor*worked-paced.paused)) {
			return
		}
	}
}

func (c *Collector) measure(ctx context.Context, paced *pace) (metrics []prometheus.Metric, err error) {
	gauge := func(desc *prometheus.Desc, value uint64, labels ...string) {
		metrics = append(metrics, prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, float64(value), labels...))
	}
	inv, err := c.meter.inventory()
	if err != nil {
		return nil, err
	}
	apps, largest := appTotals{}, uint64(0)
	for shard := range inv.Applied {
		found, err := c.meter.measure(ctx, shard, Query{skipFiles: true, pace: paced, Limit: 1})
		if errors.Is(err, errNoVoter) {
			continue
		}
		if err != nil {
			return nil, err
		}
		gauge(shardDisk, found.Total.DiskBytes, strconv.Itoa(int(shard)))
		gauge(shardHistory, found.Total.HistoryBytes, strconv.Itoa(int(shard)))
		for app, total := range found.Apps {
			apps.add(app, total)
		}
		for _, room := range found.Rooms {
			largest = max(largest, room.HistoryBytes)
		}
	}
	labeled := appTotals{}
	for rank, app := range apps.sorted() {
		if rank >= maxAppLabels {
			app.App = otherApps
		}
		labeled.add(app.App, app.UsageTotals)
	}
	for app, total := range labeled {
		gauge(appDisk, total.DiskBytes, app)
		gauge(appHistory, total.HistoryBytes, app)
	}
	gauge(nodeDisk, inv.UsedBytes)
	gauge(largestRoom, largest)
	gauge(measuredAt, uint64(time.Now().Unix()))
	return metrics, nil
}
