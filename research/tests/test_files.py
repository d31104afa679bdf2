"""The files that a user gives to the study, and those from which it continues."""

import contextlib
import io
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest
from unittest import mock

import gguf
import numpy

from murmur_study import machine
from murmur_study.__main__ import parse, study_of
from murmur_study.model_files import listed, models_in, parts_of
from murmur_study.records import keep_settings
from murmur_study.section import Section
from murmur_study.study import Study
from murmur_study.weights import layer_bytes_of

LAYER_BYTES = 4096
PAGE = """
import pathlib, sys
from murmur_study import report
settings = dict.fromkeys(("build", "split", "prompts", "tokens", "cores of a device"), 1)
about = {"cores": 1, "processor": "", "settings": settings | {"network": {"mbit_per_s": 1}}}
for _ in range(2):
    report.write_markdown(pathlib.Path(sys.argv[1]), {}, about, [], sys.argv[2])
"""


class FilesTest(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.said = self.enterContext(contextlib.redirect_stderr(io.StringIO()))

    def model(self, name: str, layers: int = 1, in_parts: bool = False, pooling: int = 0) -> None:
        parts = {"split_max_tensors": 2, "small_first_shard": True} if in_parts else {}
        writer = gguf.GGUFWriter(self.folder / f"{name}.gguf", "llama", **parts)
        writer.add_token_list(["a", "b"])
        writer.add_token_scores([0.0, 1.0])
        writer.add_pooling_type(gguf.PoolingType(pooling))
        if layers:
            writer.add_block_count(layers)
        for layer in range(layers):
            writer.add_tensor(f"blk.{layer}.w", numpy.zeros(LAYER_BYTES // 4, "float32"))
        writer.write_header_to_file()
        writer.write_kv_data_to_file()
        writer.write_tensors_to_file()
        writer.close()

    def study(self, *flags: object) -> Study:
        words = ["run", "--models", self.folder, "--out", self.folder / "out", *flags]
        program = mock.patch.dict(os.environ, MURMUR="/bin/echo")
        with mock.patch("sys.argv", [str(word) for word in words]), program:
            return study_of(parse())

    def begin(self, *flags: object) -> None:
        study = self.study(*flags)
        keep_settings(study.out, machine.describe(study)["settings"])

    def test_only_whole_models_that_write_are_measured_and_the_others_are_named(self) -> None:
        self.model("b")
        self.model("a")
        self.model("embedder", pooling=1)
        self.model("llava-mmproj", layers=0)
        self.model("half", layers=4, in_parts=True)
        (self.folder / "half-00003-of-00003.gguf").unlink()
        (self.folder / "cut.gguf").write_bytes((self.folder / "a.gguf").read_bytes()[:60])
        (self.folder / "pointer.gguf").write_text("version 1")
        (self.folder / "empty.gguf").touch()
        (self.folder / "link.gguf").symlink_to("nowhere")
        self.assertEqual([model.stem for model in models_in(self.folder)], ["a", "b"])
        self.assertEqual(self.said.getvalue().count("Leaving out"), 7)
        self.assertRaises(SystemExit, self.study, "--leader", self.folder / "embedder.gguf")

    def test_a_model_in_parts_has_the_size_and_the_contents_of_all(self) -> None:
        self.model("large", layers=4, in_parts=True)
        self.model("small")
        small, large = models_in(self.folder)
        self.assertEqual((small.stem, large.stem), ("small", "large-00001-of-00003"))
        self.assertEqual(layer_bytes_of(large), 4 * LAYER_BYTES)
        self.begin()
        parts_of(large)[-1].write_bytes(b"other weights")
        self.assertRaisesRegex(SystemExit, "other models", self.begin)

    def test_a_comma_in_a_path_does_not_separate_models(self) -> None:
        self.model("a,b", layers=4, in_parts=True)
        self.model("c")
        models = models_in(self.folder)
        with listed(models) as value:
            for model, path in zip(models, value.split(","), strict=True):
                reached = [part.resolve() for part in parts_of(pathlib.Path(path))]
                self.assertEqual(reached, [part.resolve() for part in parts_of(model)])

    def test_a_folder_refuses_other_reference_answers_and_other_peers(self) -> None:
        self.model("a")
        reference = self.folder / "reference.json"
        flags = ("--only", "quality", "--judge", "url#j", "--reference", reference)
        with mock.patch.object(machine, "peer_versions", return_value={"vllm": "1"}) as versions:
            reference.write_text("[]")
            self.begin(*flags)
            self.begin()
            reference.write_text("[{}]")
            self.assertRaisesRegex(SystemExit, "reference answers", self.begin, *flags)
            versions.return_value = {"vllm": "2"}
            self.assertRaisesRegex(SystemExit, "versions of the peers", self.begin)

    def test_two_sets_of_questions_cannot_have_one_name(self) -> None:
        files = [self.folder / "test.jsonl", self.folder / "test.csv"]
        for file in files:
            file.touch()
        for flag in ("--dataset", "--recorded"):
            self.assertRaises(SystemExit, self.study, flag, files[0], flag, files[1])
        self.assertEqual(self.said.getvalue().count("the same name"), 2)

    def test_an_interrupted_write_leaves_what_was_there(self) -> None:
        def interrupted(file: pathlib.Path, text: str, **_: object) -> None:
            file.write_bytes(text[:5].encode())
            raise KeyboardInterrupt

        file = self.folder / "section.json"
        Section("Before?").save(file)
        keep_settings(self.folder, {"seed": 1})
        with mock.patch.object(pathlib.Path, "write_text", interrupted):
            self.assertRaises(KeyboardInterrupt, Section("After?").save, file)
            self.assertRaises(KeyboardInterrupt, keep_settings, self.folder, {"seed": 1})
        self.assertEqual(Section.load(file).question, "Before?")
        keep_settings(self.folder, {"seed": 1})

    def test_the_page_is_utf_8_in_any_locale(self) -> None:
        ascii_only = os.environ | {"LC_ALL": "C", "PYTHONUTF8": "0"}
        command = [sys.executable, "-c", PAGE, self.folder, "Grüße".encode()]
        subprocess.run(command, env=ascii_only, check=True)
        self.assertIn("Grüße", (self.folder / "README.md").read_text(encoding="utf-8"))


if __name__ == "__main__":
    unittest.main()
