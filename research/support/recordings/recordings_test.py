"""Tests research/recordings.py with made-up questions."""

import dataclasses
import hashlib
import http.server
import pathlib
import tempfile
import threading
import unittest
import unittest.mock

from support.recordings import arc as recordings_arc
from support.recordings.lines import (
    ECHO,
    ESCAPE,
    by_id,
    joined,
    questions_in,
    without_times,
    write_lines,
)
from support.recordings.published import MODELS, Source, bytes_of, checked, download, paths_of

QUESTION = {"id": "q1", "question": "How many oars has the ferry?", "answer": "4"}


class BreakingOff(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.wfile.write(b"HTTP/1.0 200 OK\r\nContent-Length: 99\r\n\r\n[")


class RecordingsTest(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def publish(self, generation):
        asked = {"task_name": "boats", "embedding_input": "Oars?", "reference": "4"}
        questions = [asked | {"idx": number} for number in range(2)]
        answers = [{"idx": 1, "generation": "unused"}, {"idx": 0, "generation": generation}]
        for path, lines in zip(paths_of("set"), [questions] + 4 * [answers], strict=True):
            (self.folder / path).parent.mkdir(parents=True, exist_ok=True)
            write_lines(self.folder / path, lines)

    def test_published_files_become_the_pinned_recording_or_none(self):
        line = {"id": "set-0", "skill": "boats", "question": "Oars?", "answer": "4"}
        expected = bytes_of([line | {"answers": dict.fromkeys(MODELS, "Four.")}])
        source = Source("set", 1, 5 * ("",), hashlib.sha256(expected).hexdigest())
        for generation in (" Four.<|im_end|>", "\n\nFour. </s>"):
            self.publish(generation)
            self.assertEqual(checked(source, self.folder), expected)
        self.publish("Five.")
        self.assertRaisesRegex(ValueError, "SHA-256", checked, source, self.folder)
        other = dataclasses.replace(source, name="other")
        self.assertRaises(FileNotFoundError, checked, other, self.folder)

    def test_a_download_that_breaks_off_names_its_address_and_the_way_out(self) -> None:
        self.enterContext(unittest.mock.patch.dict("os.environ", no_proxy="*"))
        server = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), BreakingOff))
        threading.Thread(target=server.handle_request, daemon=True).start()
        address = f"http://127.0.0.1:{server.server_port}/set"
        self.assertRaisesRegex(OSError, f"{address}.*--from", download, address)

    def test_a_question_of_arc_gets_letters_and_another_file_is_refused(self):
        text = "Please choose the correct answer to the question: What floats?\n\n"
        text += "Answer1: a stone Answer2: cork, if dry\n\nAnswer format: answer1/answer2"
        question = recordings_arc.question_of(7, {"instruction": text, "answer": "answer2"})
        self.assertEqual((question["id"], question["answer"]), ("arc_easy-7", "B"))
        self.assertRegex(question["question"], r"^What floats\?\nA\) a stone\nB\) cork, if dry\n")
        other = self.folder / "test.json"
        other.write_text("[]")
        self.assertRaisesRegex(ValueError, "SHA-256", recordings_arc.checked, other)

    def test_answers_by_id_hide_the_question_even_if_a_model_repeats_it(self):
        echo = f"{QUESTION['question']} Four. {ECHO}{ESCAPE}1"
        line = QUESTION | {"answers": {"a": echo, "b": [{"text": echo, "seconds": 2}]}}
        kept = by_id(line, QUESTION)
        self.assertNotIn("ferry", str(kept))
        self.assertNotIn("answer", kept)
        self.assertEqual(joined(kept, {"q1": QUESTION}), line)

    def test_kept_answers_have_no_times(self):
        timed, kept = {"text": "4", "seconds": 2, "tokens": 1}, {"text": "4", "tokens": 1}
        line = without_times({"answers": {"a": timed, "b": [timed]}})
        self.assertEqual(line, {"answers": {"a": kept, "b": [kept]}})

    def test_answers_join_only_the_question_that_was_asked(self):
        kept = by_id({"answers": {"a": "4"}}, QUESTION)
        self.assertRaisesRegex(ValueError, "lack the id", joined, kept, {})
        other = {"q1": QUESTION | {"question": "How many sails?"}}
        self.assertRaisesRegex(ValueError, "not the text", joined, kept, other)

    def test_each_question_needs_its_own_id(self):
        file = self.folder / "questions.jsonl"
        for lines, error in (([QUESTION] * 2, "twice"), ([{"prompt": "Oars?"}], "needs an id")):
            write_lines(file, lines)
            self.assertRaisesRegex(ValueError, error, questions_in, file)


if __name__ == "__main__":
    unittest.main()
