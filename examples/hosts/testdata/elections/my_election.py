"""Elections without a server. The name chooses the shape."""
from hostkit_election import Candidate, Election, serve


def make(c: Candidate) -> Election:
    async def fail() -> None:
        await c.elected()
        raise OSError("no server")

    return {"work": Election(run=c.work), "tick": Election(tick=lambda: True, release=c.lost), "error": Election(run=fail)}[c.name]


serve(make)
