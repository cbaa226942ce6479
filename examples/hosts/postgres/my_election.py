"""A correct leader election in a row of PostgreSQL. To test yours, change make() at the end."""
import logging
import threading
import time

import psycopg2
from hostkit_election import Candidate, Election, serve
from hostkit_postgres import Database

TABLE = """CREATE TABLE IF NOT EXISTS leaders
(name text PRIMARY KEY, leader text NOT NULL, epoch bigint NOT NULL, until timestamptz NOT NULL)"""
# Takes a free lease, or renews our own. Returns the epoch of the term, or no row if another candidate leads.
CLAIM = """INSERT INTO leaders VALUES (%(name)s, %(id)s, 1, now() + %(ttl)s * interval '1 ms')
ON CONFLICT (name) DO UPDATE
SET leader = excluded.leader, until = excluded.until, epoch = leaders.epoch + (leaders.until <= now())::int
WHERE leaders.leader = excluded.leader OR leaders.until <= now()
RETURNING epoch"""
# The row stays, so that the next epoch is higher.
RESIGN = "UPDATE leaders SET until = now() WHERE name = %(name)s AND leader = %(id)s"


class Elector:
    """Send epoch with each effect, so that its store can refuse an earlier leader."""

    def __init__(self, database: Database, name: str, identity: str, ttl: float) -> None:
        self.database = database
        self.values = {"name": name, "id": identity, "ttl": round(ttl * 1000)}
        self.ttl = ttl
        self.epoch = 0
        self.leads_until = 0.0
        self.stopping = threading.Event()
        self.thread = threading.Thread(target=self.campaign, daemon=True)

    def start(self) -> None:
        self.thread.start()

    def is_leader(self) -> bool:
        """The term ends by our own clock, even while a renewal hangs."""
        return time.monotonic() < self.leads_until

    def stop(self) -> None:
        self.stopping.set()
        self.thread.join()  # a claim under way could win after the resignation
        self.leads_until = 0.0
        try:
            self.database.changes_row(RESIGN, self.values)
        except psycopg2.Error as error:
            logging.warning("cannot resign, so the lease must expire: %s", error)

    def campaign(self) -> None:
        while not self.stopping.is_set():
            try:
                self.claim()
            except psycopg2.Error as error:
                logging.warning("cannot claim the lease: %s", error)
            self.stopping.wait(self.ttl / 3)

    def claim(self) -> None:
        sent = time.monotonic()  # the reply may come late
        self.epoch = self.database.number(CLAIM, self.values)
        self.leads_until = sent + self.ttl if self.epoch else 0.0


def make(candidate: Candidate) -> Election:
    database = Database({"nodes": candidate.nodes, "password": candidate.password})
    database.changes_row(TABLE)
    elector = Elector(database, candidate.name, candidate.id, candidate.ttl)
    return Election(start=elector.start, stop=elector.stop, leads=elector.is_leader)


if __name__ == "__main__":
    serve(make)
