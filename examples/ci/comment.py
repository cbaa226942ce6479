"""Posts a file as the comment of this job on a pull request of GitHub, or a merge request of GitLab.

A hidden marker tells it from the comments of other jobs, so the next call replaces it and no other.
The token is in LOCKS_TOKEN.
"""
import itertools
import json
import os
import sys
import urllib.request
from typing import Any, Iterator, List

MAX_LENGTH = 65000  # GitHub allows 65,536 characters
env = os.environ


def call(method: str, url: str, body: str = "") -> Any:
    request = urllib.request.Request(url, json.dumps({"body": body}).encode() if body else None, method=method)
    request.add_header("Content-Type", "application/json")
    request.add_unredirected_header("Authorization", "Bearer " + env["LOCKS_TOKEN"])
    with urllib.request.urlopen(request, timeout=60) as response:
        return json.load(response)


def listed(url: str) -> Iterator[Any]:
    for page in itertools.count(1):
        comments = call("GET", f"{url}?per_page=100&page={page}")
        if not comments:
            return
        yield from comments


def post(job: str, text: str, url: str, own: Iterator[Any], method: str, one: str) -> None:
    """Replaces the comment of the job among our own ones, at the URL one, or else adds it at url."""
    marker = f"<!-- lockchaos: {job} -->"
    body = f"{marker}\n{text}"[:MAX_LENGTH]
    for comment in own:
        if comment["body"].startswith(marker):
            call(method, f"{one}/{comment['id']}", body)
            return
    call("POST", url, body)


def github(text: str) -> None:
    issues = f"{env['GITHUB_API_URL']}/repos/{env['GITHUB_REPOSITORY']}/issues"
    url = f"{issues}/{env['PULL_REQUEST']}/comments"
    own = (c for c in listed(url) if c["user"]["login"] == "github-actions[bot]")
    post(f"{env['GITHUB_WORKFLOW']}/{env['GITHUB_JOB']}", text, url, own, "PATCH", f"{issues}/comments")


def merge_requests() -> List[str]:
    """A branch pipeline lists its merge requests as PROJECT!NUMBER, and may have none."""
    if "CI_MERGE_REQUEST_IID" in env:
        return [env["CI_MERGE_REQUEST_IID"]]
    named = (name.partition("!") for name in env.get("CI_OPEN_MERGE_REQUESTS", "").split(","))
    return [number for project, _, number in named if project == env["CI_PROJECT_PATH"]]


def gitlab(text: str) -> None:
    api = env["CI_API_V4_URL"]
    me = call("GET", f"{api}/user")["id"]
    for number in merge_requests():
        url = f"{api}/projects/{env['CI_PROJECT_ID']}/merge_requests/{number}/notes"
        post(env["CI_JOB_NAME"], text, url, (c for c in listed(url) if c["author"]["id"] == me), "PUT", url)


if __name__ == "__main__":
    with open(sys.argv[1], encoding="utf-8") as file:
        report = file.read() or "**INCONCLUSIVE**: the job has no result. See its log."
    (gitlab if "CI_API_V4_URL" in env else github)(report)
