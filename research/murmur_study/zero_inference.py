"""DeepSpeed's ZeRO-3 on processors: each host holds a part of every layer, and all gather a layer
before they compute it.

Runs on each host, in the peers' environment, with RANK, WORLD_SIZE, MASTER_ADDR and MASTER_PORT.
The first one reads lines of JSON, each with a prompt and a number of tokens, and answers with lines
of JSON.
"""

import argparse
import json
import os
import sys
import time

os.environ.setdefault("DS_ACCELERATOR", "cpu")
os.environ.setdefault("LOCAL_RANK", "0")

import deepspeed
import torch
import transformers
from deepspeed.accelerator import get_accelerator
from transformers.integrations import HfDeepSpeedConfig

LAYERS = ["LlamaDecoderLayer", "Qwen2DecoderLayer", "Gemma3DecoderLayer"]


def configuration(folder, disk):
    """`disk`: a folder that holds the weights instead of the memory, or None."""
    zero = {"stage": 3, "leaf_module": {"classes": LAYERS}}
    if disk:
        shape = transformers.AutoConfig.from_pretrained(folder)
        largest = shape.vocab_size * shape.hidden_size  # the embeddings must fit into a buffer
        place = {"device": "nvme", "nvme_path": disk, "buffer_count": 5, "buffer_size": largest}
        zero = {"stage": 3, "offload_param": place}
    return {
        "train_micro_batch_size_per_gpu": 1,
        "zero_optimization": zero,
        "fp16": {"enabled": True},
    }


def load(folder, disk):
    if disk:
        os.makedirs(disk, exist_ok=True)
    # DeepSpeed refuses 16-bit floats on processors without AVX-512, though PyTorch can use them.
    get_accelerator().is_fp16_supported = lambda: True
    deepspeed.init_distributed("gloo")
    config = configuration(folder, disk)
    keep = HfDeepSpeedConfig(config)  # while this lives, from_pretrained() shares out the weights
    model = transformers.AutoModelForCausalLM.from_pretrained(folder, dtype=torch.float16)
    del keep
    return deepspeed.initialize(model=model, config=config)[0].module.eval()


def answer(model, tokenizer, prompt, count):
    """Greedy; returns the text, and when each token came."""
    conversation = [{"role": "user", "content": prompt}]
    inputs = tokenizer.apply_chat_template(
        conversation, add_generation_prompt=True, return_tensors="pt", return_dict=True
    )
    tokens, cache, written, times = inputs["input_ids"], None, [], []
    began = time.perf_counter()
    with torch.no_grad():
        for _ in range(count):
            step = model(tokens, past_key_values=cache, use_cache=True, logits_to_keep=1)
            tokens, cache = step.logits[:, -1:].argmax(-1), step.past_key_values
            written.append(tokens.item())
            times.append(time.perf_counter() - began)
    return tokenizer.decode(written), times


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("folder")
    parser.add_argument("--disk")
    options = parser.parse_args()
    model = load(options.folder, options.disk)
    tokenizer = transformers.AutoTokenizer.from_pretrained(options.folder)
    is_first = os.environ["RANK"] == "0"
    if is_first:
        print("ready", flush=True)
    while True:
        line = [sys.stdin.readline() if is_first else None]
        torch.distributed.broadcast_object_list(line, src=0)
        if not line[0]:
            return
        text, times = answer(model, tokenizer, *json.loads(line[0]))
        if is_first:
            figures = {"first_token_s": times[0], "total_s": times[-1], "tokens": len(times)}
            print(json.dumps({"text": text, **figures}), flush=True)


if __name__ == "__main__":
    main()
