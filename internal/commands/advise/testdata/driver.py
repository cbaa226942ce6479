"""Runs statements through psycopg2 with its default settings, so nothing is committed without a call of commit.

Each line of the input is a JSON list of statements. Each line of the output is the first value that they
returned, as psql shows it, or the error.
"""
import json
import sys

import psycopg2


def text(value):
    if isinstance(value, bool):
        return "t" if value else "f"
    if isinstance(value, list):
        return "{" + ",".join(map(text, value)) + "}"
    return "" if value is None else str(value)


def run(statements):
    rows = []
    for statement in statements:
        if statement == "COMMIT":
            connection.commit()
        elif statement == "ROLLBACK":
            connection.rollback()
        else:
            cursor = connection.cursor()
            cursor.execute(statement)
            rows += cursor.fetchall() if cursor.description else []
    return text(rows[0][0]) if rows else ""


connection = psycopg2.connect(sys.argv[1])
for line in sys.stdin:
    try:
        answer = run(json.loads(line))
    except psycopg2.Error as error:
        answer = f"ERROR: {error} (SQLSTATE {error.pgcode})"
        if not connection.closed:
            connection.rollback()
    print(json.dumps(answer), flush=True)
