"""A lock whose extend and release return the JSON in its name."""
import json

from hostkit import Grant, serve

serve(lambda init: lambda name: Grant(lambda: json.loads(name), lambda: json.loads(name)))
