"""The lock of my_lock.py on the master of a Sentinel group.

A Sentinel returns an address of the master that this host cannot use. "addresses" maps it to one that works
(see "Sentinel" in docs/adapters.md).
"""
from hostkit import serve
from my_lock import Lock, Redis

class Group(Redis):
    def __init__(self, init):
        super().__init__(None, init.get("password"))
        self.group = init["sentinel"]

    def master(self):
        for sentinel in self.group["sentinels"]:
            try:
                with self.connect(sentinel) as c:
                    c.sendall(f"SENTINEL get-master-addr-by-name {self.group['master']}\r\n".encode())
                    _, _, ip, _, port = (line.decode().strip() for _, line in zip(range(5), c.makefile("rb")))
                    return self.group["addresses"][f"{ip}:{port}"]
            except (OSError, ValueError): continue  # this Sentinel does not answer or knows no master
        raise ConnectionError("no Sentinel names a master")

if __name__ == "__main__": serve(lambda init: Lock(init, Group(init)).acquire)
