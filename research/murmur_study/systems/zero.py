"""DeepSpeed ZeRO-3 inference. It has no API, so its program answers the prompts itself."""

import contextlib
import json
import pathlib
import queue
import shutil
import threading
import time

from murmur_study.ask import Answer
from testbed.waiting import LabError

PORT = 29500
PROGRAM = pathlib.Path(__file__).parents[1] / "zero_inference.py"
TOKENS = 3  # all weights cross the network for each one
ENDED = "DeepSpeed ended; its logs say why"


class ZeroInference:
    """Answers like a `Service`, but with a few tokens only."""

    most = 2

    def __init__(self, program):
        """Returns when the program has loaded its model; raises LabError if it ends instead."""
        if not any(line.startswith("ready") for line in program.stdout):
            raise LabError(ENDED)
        self.program = program
        self.replies = queue.Queue()  # None after the last one
        self.unanswered = 0
        threading.Thread(target=self._read, daemon=True).start()

    def ask(self, prompts, _tokens, timeout_s=300.0):
        for number, prompt in enumerate(prompts):
            began = time.monotonic()
            try:
                yield Answer(prompt=number, **self._reply_to(prompt, began + timeout_s))
            except (queue.Empty, BrokenPipeError) as failure:
                error = "the user gave up" if isinstance(failure, queue.Empty) else ENDED
                yield Answer(number, None, time.monotonic() - began, 0, "", error)

    def _reply_to(self, prompt, deadline):
        print(json.dumps([prompt, TOKENS]), file=self.program.stdin, flush=True)
        self.unanswered += 1
        while self.unanswered:  # skips late replies to earlier prompts
            reply = self.replies.get(timeout=max(0, deadline - time.monotonic()))
            if reply is None:
                raise BrokenPipeError
            self.unanswered -= 1
        return reply

    def _read(self):
        for line in self.program.stdout:
            if line.startswith('{"text"'):  # DeepSpeed writes lines of its own in between
                self.replies.put(json.loads(line))
        self.replies.put(None)


@contextlib.contextmanager
def zero(study, lab, ranks, from_disk=False):
    """The weights are shared out among `ranks` hosts, or lie on the disk of a single one."""
    if study.peers is None:
        raise LabError("not installed (research/install_peers)")
    hosts = lab.hosts[:ranks]
    disk = study.out / "weights/zero"
    words = [study.peers / "bin/python", PROGRAM, study.model.folder]
    words += ["--disk", disk] if from_disk else []
    try:
        for rank, host in reversed(list(enumerate(hosts))):
            log, its = study.log(f"zero-{host.name}"), environment(study, hosts, rank)
            start = host.start if rank else host.talk
            program = start(words, log, **its)
        yield ZeroInference(program)
    finally:
        shutil.rmtree(disk, ignore_errors=True)


def environment(study, hosts, rank):
    return {
        "PATH": f"{study.peers}/bin:/usr/sbin:/usr/bin:/bin",
        "TORCH_EXTENSIONS_DIR": str(study.peers / "extensions"),
        "RANK": str(rank),
        "WORLD_SIZE": str(len(hosts)),
        "MASTER_ADDR": hosts[0].address,
        "MASTER_PORT": str(PORT),
        "GLOO_SOCKET_IFNAME": hosts[rank].name,
        "OMP_NUM_THREADS": str(study.threads),
    }
