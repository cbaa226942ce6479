title: redsync
about: go-redsync/redsync, over go-redis
ecosystem: Go
packages: [github.com/go-redsync/redsync/v4]
version: 4.18.1
oldest: 4.0.3
host: host.go
client: Go's redsync
needs:
  - {since: 4.8.0, files: [goredis9.go]}
  - {files: [goredis8.go]}
nodes: ["1", "3", "5"]
lease: 8s
forms:
  - {name: mutex, about: Mutex}
options:
  retry_delay: duration
  read_timeout: duration
