title: go-zero
about: RedisLock of go-zero
ecosystem: Go
packages: [github.com/zeromicro/go-zero]
version: 1.10.3
host: host.go
client: go-redis
forms:
  - {name: lock, about: a second Acquire renews the lease}
