"""Murmur: a node on each host, in one cluster."""

import contextlib
import json
import pathlib

from murmur_study.systems.service import Service
from testbed.clusters import HostCluster


@contextlib.contextmanager
def cluster(study, lab, nodes, plan="murmur", sources=None, **options):
    """`plan`: the model's name in a request. `sources`: for the nodes in turn, the flags that give
    them a model. `options`: members of the request's `murmur` object, such as layers=2."""
    sources = sources or [["--model", study.model.gguf]]
    hosts = lab.hosts[:nodes]
    members = HostCluster(study.murmur, pathlib.Path(study.scratch("nodes")))
    for number, host in enumerate(hosts):
        flags = [*sources[number % len(sources)], "--threads", study.threads]
        flags += ["--ctx", 1024, "--gpu", "off", "--seed", study.seed, "--log-level", "warn"]
        members.add(host, [*flags, "--slots", study.slots], study.log(f"murmur-{host.name}"))
        Service(host, "local").wait()
    for host in hosts:
        _wait_for_peers(host, nodes - 1)
    yield Service(hosts[0], plan, {"ignore_eos": True, "murmur": options})


def _wait_for_peers(host, count):
    def sees_them():
        return len(json.loads(host.api.get("/health")[1])["peers"]["up"]) >= count

    host.wait_until(sees_them, f"{count} peers", 60)
