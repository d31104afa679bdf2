"""vLLM on processors, alone or as one engine over two hosts."""

import contextlib
import pathlib

from murmur_study.systems.service import PORT, Service
from murmur_study.weights import heads_of
from testbed.waiting import LabError

MASTER_PORT = 29501
# vLLM uses shared memory between processes of one machine; these are to be two machines.
OWN_MEMORY = [
    "unshare",
    "--ipc",
    "--mount",
    "sh",
    "-c",
    'mount -t tmpfs m /dev/shm && exec "$@"',
    "sh",
]
START_S = 600


@contextlib.contextmanager
def vllm(study, lab, how):
    """`how`: "pipeline" puts half of the layers on each of two hosts, "tensor" half of every layer;
    None: one host has all."""
    if study.peers is None:
        raise LabError("not installed (research/install_peers)")
    if how == "tensor" and heads_of(study.split) % 2:
        raise LabError(f"two devices cannot share {heads_of(study.split)} attention heads equally")
    hosts = lab.hosts[: 2 if how else 1]
    split = []
    if how:
        split = [f"--{how}-parallel-size", 2, "--nnodes", 2, "--distributed-executor-backend", "mp"]
        split += ["--master-addr", hosts[0].address, "--master-port", MASTER_PORT]
    has_16_bits = "avx512" in pathlib.Path("/proc/cpuinfo").read_text()
    size = ["--dtype", "float16" if has_16_bits else "float32"]
    size += ["--max-model-len", 1024, "--max-num-seqs", study.slots]
    # Its compiler takes minutes. A pipeline fails without any, so it gets the simplest one.
    compiler = ["-cc.mode=2", "-cc.backend=eager"] if how == "pipeline" else ["--enforce-eager"]
    command = [*OWN_MEMORY, study.peers / "bin/vllm", "serve", study.model.folder]
    command += [*split, *size, *compiler]
    api = ["--served-model-name", "model", "--host", "0.0.0.0", "--port", PORT]
    for rank, host in enumerate(hosts):
        role = ["--headless"] if rank else api
        role += ["--node-rank", rank] if how else []
        host.start([*command, *role], study.log(f"vllm-{host.name}"), **environment(study, host))
    service = Service(hosts[0], "model", {"ignore_eos": True})
    service.wait(START_S)
    yield service


def environment(study, host):
    cache = study.out / "vllm"
    return {
        "PATH": f"{study.peers}/bin:/usr/sbin:/usr/bin:/bin",
        "LD_PRELOAD": str(pathlib.Path(study.peers) / "lib/libiomp5.so"),  # vLLM asks for it
        "HF_HUB_OFFLINE": "1",
        "VLLM_NO_USAGE_STATS": "1",
        "VLLM_CPU_KVCACHE_SPACE": "1",
        "VLLM_CPU_OMP_THREADS_BIND": "nobind",
        "OMP_NUM_THREADS": str(study.threads),
        "VLLM_CACHE_ROOT": str(cache),
        "VLLM_CONFIG_ROOT": str(cache),
        "VLLM_HOST_IP": host.address,
        "GLOO_SOCKET_IFNAME": host.name,
    }
