"""A correct lock that cannot extend its lease."""
import os, sys

sys.path.insert(0, os.path.join(os.path.dirname(__file__), "../../../../../examples/hosts/testdata/locks"))
from plain import Grant, Lock


class FixedLease(Lock):
    def acquire(self):
        return Grant(lambda: bool(self.release()), owner=self.owner) if self.take() else None


FixedLease.run()
