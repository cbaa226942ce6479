"""Downloads results/runs of the latest nightly job of a GitLab project.

Each branch could overwrite a shared cache, but not the artifacts of a job that has ended.
The token is in LOCKS_TOKEN, and needs the scope read_api or api.
"""
import io
import json
import os
import sys
import urllib.parse
import urllib.request
import zipfile
from typing import Optional

JOB = BRANCH = "locks-nightly"
env = os.environ


def get(path: str) -> bytes:
    request = urllib.request.Request(f"{env['CI_API_V4_URL']}/projects/{env['CI_PROJECT_ID']}/{path}")
    request.add_unredirected_header("Authorization", "Bearer " + env["LOCKS_TOKEN"])
    with urllib.request.urlopen(request, timeout=300) as response:
        return bytes(response.read())


def latest_job() -> Optional[int]:
    """A night with a broken lock has failed, and counts too."""
    query = urllib.parse.urlencode({"source": "schedule", "ref": BRANCH, "scope": "finished", "per_page": 100})
    for pipeline in json.loads(get(f"pipelines?{query}")):  # the newest comes first
        for job in json.loads(get(f"pipelines/{pipeline['id']}/jobs?per_page=100")):
            if job["name"] == JOB and job.get("artifacts_file"):
                return int(job["id"])
    return None


if __name__ == "__main__":
    night = latest_job() if env.get("LOCKS_TOKEN") else None
    if night is None:
        print(f"No LOCKS_TOKEN, or no artifacts of {JOB}: each broken lock counts as new.", file=sys.stderr)
    else:
        with zipfile.ZipFile(io.BytesIO(get(f"jobs/{night}/artifacts"))) as archive:
            archive.extractall(members=[name for name in archive.namelist() if name.startswith("results/runs/")])
