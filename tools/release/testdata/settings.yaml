# A value for the settings that have no default. The test replaces MOCK and DIR.
jwt-key-file: /secrets/keys/secret
cluster-secret-file: /secrets/keys/secret
cluster-ca: /secrets/keys/ca.pem
api-key: {secretKeyRef: {name: keys, key: secret}}
jwks-url: MOCK/jwks
issuer: issuer
audience: audience
origin: ["https://a.example", "https://b.example"]
tls-cert: /secrets/keys/tls.crt
tls-key: /secrets/keys/tls.key
api-tls-cert: /secrets/keys/tls.crt
api-tls-key: /secrets/keys/tls.key
api-ca: /secrets/keys/tls.crt
trusted-proxy: 10.0.0.0/8
gomemlimit: 1GiB
backup-location: DIR
backup-recipient: age1k3pcuqwnfvh5uasg4ql33x9ch28hwupfq5f4hv46q7xdwg9mhcssc45e4m
zone: a
audience-hook: MOCK/audience
room-defaults: ["support:history=since_join", "duel:lobby.capacity=2"]
listed-rooms: team
bots: helper
pools: duel:max=2
search: team
launch-hook: MOCK/launch
game-secret: {secretKeyRef: {name: keys, key: secret}}
file-store: MOCK/files
file-access-key: access
file-secret-key: {secretKeyRef: {name: keys, key: secret}}
file-public-url: MOCK/files
webhook: MOCK/webhook
webhook-secret: whsec_MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=
room-events: team
check-hook: MOCK/check
check-content: profile
occupancy-events: team
apns: /secrets/keys/tls.key,key-id=ABC123DEFG,team=DEF123GHIJ,topic=com.example.chat,url=MOCK
fcm: /secrets/keys/fcm.json,url=MOCK
webpush-subject: mailto:ops@example.com
webpush-hosts: 127.0.0.1
webpush-ca: /secrets/keys/tls.crt
pusher: true
pusher-key: key
pusher-secret: {secretKeyRef: {name: keys, key: secret}}
pusher-webhook: MOCK/pusher
max-user-message-bytes: 1GiB
trace-endpoint: MOCK
trace-users: ann
