title: rueidislock
about: rueidislock of rueidis
ecosystem: Go
packages: [github.com/redis/rueidis]
version: 1.0.80
oldest: 1.0.11
host: host.go
client: rueidis
lease: 5s
forms:
  - {name: context, about: a loss cancels the context of the holder}
options:
  try_next_after: duration
  conn_lifetime: duration
