"""Murmur: a node on each host, in one cluster."""

import contextlib
import json
import subprocess
import time

from murmur_study.lab import LabError
from murmur_study.systems.service import PORT, Service


@contextlib.contextmanager
def cluster(study, lab, nodes, plan="murmur", sources=None, **options):
    """`plan`: the model's name in a request. `sources`: for the nodes in turn, the flags that give
    them a model. `options`: members of the request's `murmur` object, such as layers=2."""
    sources = sources or [["--model", study.model.gguf]]
    hosts = lab.hosts[:nodes]
    token = None
    for number, host in enumerate(hosts):
        data = study.scratch(host.name)
        flags = ["--data", data, "--name", host.name, "--port", PORT, "--gossip", host.address]
        flags += [*sources[number % len(sources)], "--threads", study.threads]
        flags += ["--ctx", 1024, "--gpu", "off", "--seed", study.seed, "--log-level", "warn"]
        flags += ["--slots", study.slots]
        how = ["join", token] if token else ["up"]
        host.start([study.murmur, *how, *flags], study.log(f"murmur-{host.name}"))
        Service(host, "local").wait()
        token = token or _token(study, host, data)
    service = Service(hosts[0], plan, {"ignore_eos": True, "murmur": options})
    for host in hosts:
        _wait_for_peers(Service(host, plan), nodes - 1)
    yield service


def _token(study, host, data):
    command = host.beside([study.murmur, "keys", "token", "--data", data])
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout.strip()


def _wait_for_peers(service, count, timeout_s=60):
    end = time.monotonic() + timeout_s
    while len(json.loads(service.get("/health"))["peers"]["up"]) < count:
        if time.monotonic() > end:
            raise LabError(f"{service.host.name} does not see its {count} peers")
        time.sleep(0.1)
