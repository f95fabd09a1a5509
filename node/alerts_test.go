package node_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"
)

type alert struct{ Alert, Expr string }

func alerts(t *testing.T) (all []alert) {
	var file struct{ Groups []struct{ Rules []alert } }
	good(t, yaml.Unmarshal([]byte(textOf(deploy+"alerts.yml")), &file))
	for _, g := range file.Groups {
		all = append(all, g.Rules...)
	}
	return all
}

// series are values, one a minute in the notation of promtool, by the name of a metric.
type series map[string]string

const (
	turnsOn  = "0x20 1x20"
	turnsOff = "1x20 0x20"
	rises    = "0x20 1+1x20"
)

// slows is a histogram of which all is within one bound, and later half within the next.
func slows(name, within, next string) series {
	bucket := func(le string) string { return name + `_bucket{le="` + le + `"}` }
	return series{bucket(within): "0+100x20 2050+50x20", bucket(next): "0+100x41", bucket("+Inf"): "0+100x41"}
}

func pushCounter(service, outcome string) string {
	return fmt.Sprintf("muster_webpush_pushes_total{service=%q,outcome=%q}", service, outcome)
}

func nativePushCounter(outcome string) string {
	return fmt.Sprintf(`muster_nativepush_pushes_total{service="default/apns",outcome=%q}`, outcome)
}

const maxBackupAge = `muster_backup_max_age_seconds{job="muster"}`

func lastBackup(instance string) string {
	return fmt.Sprintf(`muster_backup_last_success_timestamp_seconds{job="muster",instance=%q}`, instance)
}

// sicknesses have, for each alert, what is well for 20 minutes, though near to its bound, and then is not.
var sicknesses = map[string][]series{
	"MusterNodeDown":        {{`up{job="muster"}`: turnsOff, `up{job="other"}`: "0x41"}},
	"MusterNotReady":        {{"muster_ready": "1x18 0 0 0x20"}},
	"MusterNodeSick":        {{`muster_cluster_sick{name="n3",cause="slow_disk"}`: turnsOn}},
	"MusterCoreMissing":     {{"muster_cluster_cores_missing": turnsOn}},
	"MusterFailover":        {{"muster_raft_failovers_total": "64x35 85x5"}},
	"MusterUnderReplicated": {{"muster_cluster_shards_under_replicated": "0x18 64 64 0x5 1x15"}},
	"MusterNoMetrics":       {{`up{job="muster"}`: "1x20 stale"}},
	"MusterNoLeader": {
		{"muster_raft_shards_without_leader": "0x19 21x21"}, {"muster_cluster_shards_without_leader": "0x19 21x21"},
	},
	"MusterReplicaBehind":  {{"muster_raft_lag_entries": "1000x20 1001x20"}},
	"MusterVersionsDiffer": {{"muster_cluster_skipped_total": "0x10 1+1x30"}},
	"MusterSlowDisk":       {slows("muster_store_sync_seconds", "0.05", "0.1")},
	"MusterSlowCommits":    {slows("muster_core_commit_seconds", "0.5", "1")},
	"MusterDiskBehind":     {{"muster_store_behind": turnsOn}},
	"MusterDiskFull":       {{"muster_store_low": turnsOn}},
	"MusterDataDamaged":    {{"muster_store_damaged_files": turnsOn}},
	"MusterLedgerBehind":   {{"muster_backup_ledger_delay_seconds": "300x20 301x20"}},

	"MusterBackupFilesBehind": {{"muster_backup_files_waiting": "0x20 1x20"}},
	"MusterBackupsNotDeleted": {{"muster_backup_retention_problem": "0x20 1x20"}},
	"MusterTwoOwners":         {{"muster_ownership_contested": "0x20 1x20"}},

	"MusterBackupOverdue": {
		{lastBackup("a"): "0+60x10 600x30", lastBackup("restarted"): "0x41", maxBackupAge: "600x41"},
		{lastBackup("a"): "0x41", maxBackupAge: "600x41"},
	},
	"MusterReadersDropped": {
		{"muster_edge_slow_total": "0+20x20 422+22x20", "muster_edge_conns": "10000x41"},
		{"muster_edge_slow_total": "0x18 3x17 10x4", "muster_edge_conns": "10x41"},
	},
	"MusterConnectsWaiting":    {{"muster_edge_connects_waiting": turnsOn}},
	"MusterOverloaded":         {{"muster_edge_shed_total": rises}},
	"MusterConnectionsRefused": {{"muster_refused_connections_total": rises}},
	"MusterMemoryFull":         {{"muster_memory_full": turnsOn}, {"muster_memory_full": "0x38 1 0"}},
	"MusterWebhookBehind":      {{"muster_hooks_lag_seconds": "300x20 301x20"}},
	"MusterWebPushBehind":      {{"muster_webpush_lag_seconds": "300x20 301x20"}},
	"MusterNativePushBehind":   {{"muster_nativepush_lag_seconds": "300x20 301x20"}},
	"MusterNativePushStopped":  {{"muster_nativepush_stopped": turnsOn}},
	"MusterFileStoreFailing":   {{`muster_files_operations_total{outcome="error"}`: rises}},
	"MusterFileStoreProblem":   {{"muster_files_store_problem": turnsOn}},
	"MusterSettingsDiffer":     {{`muster_setting_differs{setting="pools"}`: "0x5 1x10 0x4 1x20"}},
	"MusterReloadFailed":       {{"muster_reload_failed": turnsOn}},
	"MusterLogDropped":         {{"muster_log_dropped_total": rises}},
	"MusterGhosts":             {{"muster_audit_findings": "0x10 1x30"}},
	"MusterDataLost":           {{"muster_core_resume_ahead_total": turnsOn}},
	"MusterWebPushRejected": {
		{pushCounter("apple", "sent"): "0+100x41", pushCounter("apple", "refused"): "0+24x20 580+100x20"},
		{pushCounter("google", "sent"): "0+900x41", pushCounter("apple", "failed"): "0x15 1x4 2+1x20"},
	},
	"MusterPushMisconfigured": {
		{`muster_nativepush_setup_errors_total{service="default/fcm"}`: turnsOn},
		{`muster_webpush_setup_errors_total{service="apple"}`: turnsOn},
	},
	"MusterNativePushRejected": {
		{nativePushCounter("sent"): "0+100x41", nativePushCounter("bad_token"): "0+24x20 580+100x20"},
	},
	"MusterLobbyBroken": {
		{"muster_lobby_broken_total": turnsOn}, {"muster_core_listed_without_lobby_total": turnsOn},
	},
	"MusterPanics": {
		{"muster_core_panics_total": rises}, {"muster_edge_panics_total": rises}, {"muster_api_panics_total": rises},
	},
}

const sicknessTest = `
  - name: %[1]s
    interval: 1m
    input_series: [%[2]s]
    promql_expr_test:
      - {eval_time: 20m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 40m
        expr: count by (alertname) (ALERTS{alertstate="firing"})
        exp_samples: [{labels: '{alertname="%[1]s"}', value: 1}]`

// The rules load; each is silent while all is well, fires alone when it is not, and has its row in the manual.
//
//muster:needs Prometheus
func TestAlertRules(t *testing.T) {
	t.Parallel()
	promtool(t, "check", "config", deploy+"prometheus.yml")
	promtool(t, "check", "rules", deploy+"alerts.yml")
	tests := fmt.Sprintf("rule_files: [%q]\ntests:", must(filepath.Abs(deploy+"alerts.yml")))
	page, all := textOf("../docs/operations/observability.md"), alerts(t)
	if rows := strings.Count(page, "\n| `Muster"); rows != len(all) || len(sicknesses) != len(all) {
		t.Errorf("%d alerts have %d rows in the manual and %d tests", len(all), rows, len(sicknesses))
	}
	for _, a := range all {
		if !strings.Contains(page, "\n| `"+a.Alert+"` |") || sicknesses[a.Alert] == nil {
			t.Errorf("%s lacks its row in docs/operations/observability.md, or its test", a.Alert)
		}
		for _, sickness := range sicknesses[a.Alert] {
			input := `{series: 'up{job="muster",instance="healthy"}', values: '1x41'},`
			if a.Alert == "MusterNoMetrics" {
				input = ""
			}
			for name, values := range sickness {
				input += fmt.Sprintf("{series: '%s', values: '%s'},", name, values)
			}
			tests += fmt.Sprintf(sicknessTest, a.Alert, input)
		}
	}
	file := filepath.Join(t.TempDir(), "tests.yml")
	good(t, os.WriteFile(file, []byte(tests), 0o600))
	promtool(t, "test", "rules", file)
}
