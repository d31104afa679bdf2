"""Turns a GGUF file into a folder with safetensors and a tokenizer: to_safetensors.py FILE FOLDER.

It runs in the peers' environment, because it needs PyTorch.
"""

import pathlib
import sys

import torch
import transformers

file, folder = map(pathlib.Path, sys.argv[1:])
source = {"pretrained_model_name_or_path": file.parent, "gguf_file": file.name}
whole = transformers.GgufConfig(dequantize=True)
model = transformers.AutoModelForCausalLM.from_pretrained(
    **source, dtype=torch.float16, quantization_config=whole
)
model.save_pretrained(folder)
transformers.AutoTokenizer.from_pretrained(**source).save_pretrained(folder)
