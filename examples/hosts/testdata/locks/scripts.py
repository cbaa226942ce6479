"""The client loads its scripts once, and not again after the server has lost them (redlock-rb 148)."""
from plain import DELETE, FIXED, RENEW, ErrorReply, Lock

TAKE = "return redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2])"


class Preloaded(Lock):
    @classmethod
    def prepare(cls):
        cls.digests = {text: cls.redis.call("SCRIPT", "LOAD", text) for text in (TAKE, RENEW, DELETE)}

    def script(self, text):
        try:
            return self.redis.call("EVALSHA", self.digests[text], 1, self.key, self.owner, self.ttl)
        except ErrorReply as error:
            if FIXED and str(error).startswith("NOSCRIPT"):
                return super().script(text)
            raise

    def take(self):
        return self.script(TAKE)


Preloaded.run()
