"""llama.cpp: on one host, and split over RPC workers.

`murmur engine` is llama.cpp's own server, and `murmur engine --rpc-worker` its RPC worker.
"""

import contextlib

from murmur_study.systems.service import PORT, Service
from testbed.waiting import LabError

RPC_PORT = 50052
DRAFTED_TOKENS = 8  # what one round trip can confirm


def server(study, host, *flags):
    threads = ["--threads", study.threads, "--poll", 0]
    threads += ["--ctx-size", 1024 * study.slots, "--parallel", study.slots]
    place = ["--host", "0.0.0.0", "--port", PORT, "--alias", "model"]
    # Before a new question it would fetch what the workers know of the last one, to keep it.
    quiet = ["--cache-ram", 0, "--no-warmup", "--no-ui", "--offline"]
    command = [study.murmur, "engine", "--model", study.model.gguf, *place, *threads, *quiet]
    host.start([*command, *flags], study.log(f"llama-{host.name}"))


@contextlib.contextmanager
def alone(study, lab):
    """The whole model on the user's host."""
    user = lab.hosts[0]
    server(study, user, "--device", "none")
    service = Service(user, "model", {"ignore_eos": True})
    service.wait()
    yield service


@contextlib.contextmanager
def split(study, lab, is_speculative=False, confidence=0):
    """The layers lie on all hosts, the user's among them. If it is speculative, that host
    guesses several tokens with a smaller model, which one round trip then confirms. It stops
    guessing at a token whose probability is below `confidence`."""
    user, *others = lab.hosts
    for host in others:
        flags = ["--host", host.address, "--port", RPC_PORT, "--threads", study.threads]
        worker = [study.murmur, "engine", "--rpc-worker", *flags]
        host.start(worker, study.log(f"rpc-{host.name}"))
    for host in others:
        host.wait_for_port(RPC_PORT)
    places = ",".join(f"{host.address}:{RPC_PORT}" for host in others)
    share = study.model.layers - study.model.layers // len(lab.hosts)
    flags = ["--rpc", places, "--gpu-layers", share, "--fit", "off"]
    if is_speculative:
        if study.model.draft is None:
            raise LabError("there is no smaller form of the model that could guess tokens")
        flags += ["--spec-type", "draft-simple", "--spec-draft-model", study.model.draft]
        flags += ["--spec-draft-device", "none", "--spec-draft-n-max", DRAFTED_TOKENS]
        flags += ["--spec-draft-threads", study.threads, "--spec-draft-p-min", confidence]
    server(study, user, *flags)
    service = Service(user, "model", {"ignore_eos": True})
    service.wait()
    yield service
