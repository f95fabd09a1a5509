# Every option of the chart that its defaults leave off.
image: {repository: registry.example/muster, tag: "1", pullSecrets: [{name: registry}]}
origins: ["https://a.example", "https://b.example"]
settings: {push: true, conn-burst: 1000000, search: [team, direct]}
env: [{name: MUSTER_LOG_LEVEL, value: warn}]
serviceAccountName: muster
core: {requireZones: true, storageClassName: fast, nodeSelector: {pool: a}, tolerations: [{operator: Exists}]}
edge: {nodeSelector: {pool: b}, tolerations: [{key: spot, operator: Exists}]}
backups: {location: "https://s3.example/backups/muster", region: eu-west-1}
files: {store: "https://s3.example/files", credentials: aws}
networkPolicy: {apiFrom: [{podSelector: {matchLabels: {app: backend}}}]}
serviceMonitor: {enabled: true, labels: {release: prometheus}}
