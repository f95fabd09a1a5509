# Scrapes a three-node cluster. Each target is a node's api-listen address. /metrics needs no API key.
global:
  scrape_interval: 5s
  evaluation_interval: 5s
rule_files: [alerts.yml]
scrape_configs:
  - job_name: muster # use one job per cluster; the alerts expect "muster" in its name
    static_configs:
      - targets: ["10.0.0.1:8001", "10.0.0.2:8001", "10.0.0.3:8001"]
