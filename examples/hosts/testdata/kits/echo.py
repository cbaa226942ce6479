"""A lock without a server. Its owner value shows what the kit asked for, and it admits two entries."""
import time

from hostkit import Grant, serve

entries = []


def acquire(name, wait_ms=0, mode="", ttl_ms=0):
    if len(entries) < 2:
        entries.append(name)
        return Grant(entries.pop, lambda: True, owner=f"{wait_ms} {mode} {ttl_ms}", since=time.monotonic() + 100)


serve(lambda init: acquire, KeyError, wait=True, permits=2)
