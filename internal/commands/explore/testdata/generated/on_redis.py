"""The ways to keep a lock in Redis, and to check and change it in one step.

Each line that sends a command names it in a comment. The test compares that with the place in a trace.
"""
import hashlib
import os
import sys
from typing import Any

sys.path.append(os.path.join(os.path.dirname(__file__), "../../../../../examples/hosts/testdata/locks"))
from plain import ErrorReply, Node

PLAIN = {"read": "GET $key", "take": "SET $key $owner PX $ttl", "renew": "PEXPIRE $key $ttl", "release": "DEL $key"}
LAYOUTS = {
    "string": PLAIN,
    "prefixed": {**PLAIN, "release": "UNLINK $key"},
    "marker": {**PLAIN, "release": "SET $key free"},
    "hash": {**PLAIN, "read": "HGET $key owner", "take": "HSET $key owner $owner job report; PEXPIRE $key $ttl"},
    "list": {**PLAIN, "read": "LINDEX $key 0", "take": "LPUSH $key $owner; PEXPIRE $key $ttl"},
    "set": {**PLAIN, "read": "SRANDMEMBER $key", "take": "DEL $key; SADD $key $owner; PEXPIRE $key $ttl"},
    "sorted-set": {**PLAIN, "read": "ZRANDMEMBER $key", "take": "DEL $key; ZADD $key 1 $owner; PEXPIRE $key $ttl"},
    "two-keys": {
        "read": "GET $second", "take": "SET $key 1 PX $ttl; SET $second $owner PX $ttl",
        "renew": "PEXPIRE $key $ttl; PEXPIRE $second $ttl", "release": "DEL $key $second",
    },
}
IN_LUA = {"$key": "KEYS[1]", "$second": "KEYS[2]", "$owner": "ARGV[1]", "$ttl": "ARGV[2]"}


def lua(commands: str) -> str:
    calls = [", ".join(IN_LUA.get(word, repr(word)) for word in command.split()) for command in commands.split(";")]
    return " ".join(f"redis.call({call})" for call in calls)


class Store:
    def __init__(self, init: dict[str, Any], parts: dict[str, str]) -> None:
        self.node = Node(init["nodes"][0], init.get("password"))
        self.parts, self.layout = parts, LAYOUTS[parts["store"]]

    def values(self, name: str, owner: str, ttl: int = 0) -> dict[str, Any]:
        key = f"jobs:{name}" if self.parts["store"] == "prefixed" else name
        return {"$key": key, "$second": f"{key}:owner", "$owner": owner, "$ttl": ttl}

    def send(self, commands: str, values: dict[str, Any]) -> Any:
        """Returns the last reply."""
        for command in commands.split(";"):
            words = [values.get(word, word) for word in command.split()]
            if words[0] in ("WATCH", "GET", "HGET", "LINDEX", "SRANDMEMBER", "ZRANDMEMBER"):
                reply = self.node.call(*words)  # sends WATCH|GET|LINDEX|RANDMEMBER
            elif words[0] == "EXEC":
                reply = self.node.call(*words)  # sends EXEC
            else:
                reply = self.node.call(*words)  # sends MULTI|SET|ADD|LPUSH|PEXPIRE|DEL|UNLINK
        return reply

    def ping(self) -> None:
        self.node.call("PING")

    def count(self, name: str) -> None:
        self.node.call("INCR", f"{name}:uses")  # sends INCR

    def allows(self, step: str, name: str, owner: str) -> bool:
        holder = self.send(self.layout["read"], self.values(name, owner)) or "free"
        return holder == ("free" if step == "take" else owner)

    def change(self, step: str, name: str, owner: str, ttl: int, checked: bool) -> bool:
        values = self.values(name, owner, ttl)
        if self.parts[step] == "set-nx":
            return self.set_nx(values, checked)
        if self.parts[step] != "watch":
            return self.script(step, values, checked)
        if checked:
            self.send("WATCH $key $second", values)
            if not self.allows(step, name, owner):
                self.node.call("UNWATCH")
                return False
        replies = self.send(f"MULTI; {self.layout[step]}; EXEC", values)
        return bool(replies and replies[-1])

    def set_nx(self, values: dict[str, Any], checked: bool) -> bool:
        return bool(self.send(self.layout["take"] + (" NX" if checked else ""), values))

    def script(self, step: str, values: dict[str, Any], checked: bool) -> bool:
        text = f"local holder = {lua(self.layout['read'])} or 'free' "
        if step == "take" and self.parts.get("mistake") == "loser-renews":
            text += lua(self.layout["renew"]) + " "
        if checked:
            text += "if holder ~= %s then return 0 end " % ("'free'" if step == "take" else "ARGV[1]")
        elif step != "take":
            text += "if holder == 'free' then return 0 end "
        text += lua(self.layout[step]) + " return 1"
        if self.parts[step] == "evalsha":
            try:
                return self.node.call("EVALSHA", hashlib.sha1(text.encode()).hexdigest(), 2, *values.values()) == 1  # sends local holder|EVALSHA
            except ErrorReply as error:
                if not str(error).startswith("NOSCRIPT"):
                    raise
        return self.node.call("EVAL", text, 2, *values.values()) == 1  # sends local holder
