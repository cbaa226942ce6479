"""A lock without a server. Its owner value shows what the kit asked for, and it admits two entries.

Only a reader can extend, and only while no writer holds the lock.
"""
import time

from hostkit import Grant, serve

entries = []


def acquire(name, wait_ms=0, mode="", ttl_ms=0):
    if len(entries) < 2:
        entries.append(mode)
        return Grant(lambda: entries.remove(mode), lambda: mode == "read" and "" not in entries, owner=f"{wait_ms} {mode} {ttl_ms}", since=time.monotonic() + 100)


serve(lambda init: acquire, KeyError, wait=True, permits=2)
