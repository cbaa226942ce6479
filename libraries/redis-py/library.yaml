title: redis-py
about: redis.lock.Lock of redis-py
ecosystem: PyPI
packages: [redis]
version: 8.2.1
oldest: 2.10.6
host: redis_py_host.py
client: redis-py
nodes: ["1", sentinel]
forms:
  - {name: acquire, about: acquire and release}
  - {name: with, about: the statement with}
  - {name: asyncio, about: redis.asyncio}
options:
  socket_timeout: duration
  socket_connect_timeout: duration
  retries: count
  retry_on_readonly: flag
