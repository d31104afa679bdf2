import pathlib
import tempfile
import threading
import unittest
from unittest import mock

from support.documents import recorder
from support.documents.recorder import Recording, Turns


def echo(_engine, _target, body):
    choice = {"message": {"content": body.decode()}, "finish_reason": "stop"}
    return {"choices": [choice], "usage": {"prompt_tokens": 5, "completion_tokens": 2}}


class Replies(unittest.TestCase):
    def test_only_a_sampled_text_depends_on_its_seed(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.enterContext(mock.patch.object(Recording, "running_engine"))
        engine = self.enterContext(mock.patch.object(recorder, "post", wraps=echo))
        for temperature, texts in ((0, 1), (0.7, 2)):
            engine.reset_mock()
            for seed in (1, 2, 1):
                request = {"messages": [], "temperature": temperature, "seed": seed}
                Recording(folder / "model.gguf", folder, 1).reply_to(request)
            self.assertEqual(engine.call_count, texts)
        engine.reset_mock()
        Recording(folder / "model.gguf", folder, 1).reply_to({"messages": []})  # a node's probe
        engine.assert_not_called()

    def test_one_model_works_on_many_texts_while_another_waits(self):
        turns = Turns()
        order = []

        def other():
            with turns.taken_by("small"):
                order.append("small")

        with turns.taken_by("large"):
            thread = threading.Thread(target=other)
            thread.start()
            thread.join(0.1)
            with turns.taken_by("large"):
                order.append("large")
        thread.join()
        self.assertEqual(order, ["large", "small"])
