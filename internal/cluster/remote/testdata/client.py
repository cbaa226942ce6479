"""usage: client.py URL CA KEY. Writes a key again and again with the defaults of redis-py, and prints a line each time."""
import sys
import time

import redis

url, ca, key = sys.argv[1:]
client = redis.Redis.from_url(url, **({"ssl_ca_certs": ca} if ca else {}))
while True:
    try:
        client.set(key, 1)
        print(flush=True)
    except redis.RedisError:
        pass
    time.sleep(0.05)
