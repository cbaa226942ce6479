title: python-redis-lock
about: the package python-redis-lock, over redis-py
ecosystem: PyPI
packages: [python-redis-lock]
version: 4.0.1
oldest: 3.3.1
host: redis_lock_host.py
client: redis-py
needs:
  - packages: [redis@8.2.1]
nodes: ["1", sentinel]
forms:
  - {name: renew, about: with auto_renewal}
  - {name: extend, about: the caller extends}
options:
  socket_timeout: duration
  retry_on_readonly: flag
