"""A central Mixture-of-Agents, as a script: it asks every model, then one of them again with all
proposals. Wang et al. 2024, "Mixture-of-Agents Enhances Large Language Model Capabilities"."""

import contextlib

from murmur_study.systems import llama_cpp
from murmur_study.systems.service import Service


@contextlib.contextmanager
def central(study, lab, proposers, layers=1):
    """The script runs on the first host, whose model also writes the answer."""
    hosts = lab.hosts[:proposers]
    services = [Service(host, "model") for host in hosts]
    for host in hosts:
        llama_cpp.server(study, host, "--device", "none")
    for service in services:
        service.wait()
    urls = [f"http://{host.address}:{llama_cpp.PORT}/v1" for host in hosts]
    yield Service(hosts[0], "model", {"ignore_eos": True}, proposers=urls, layers=layers)
