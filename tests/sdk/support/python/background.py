"""Background responses and Idempotency-Key with OpenAI's Python client, at NODE_URL.

The node's model writes another text each time, and never answers a prompt with the word "wait".
"""

import os
import unittest

import openai
from openai.types.responses import Response


class Background(unittest.TestCase):
    def setUp(self) -> None:
        url = os.environ["NODE_URL"] + "/v1"
        self.client = openai.OpenAI(base_url=url, api_key="none", max_retries=0)
        self.addCleanup(self.client.close)

    def test_resume(self) -> None:
        responses = self.client.responses
        created = responses.create(model="local", input="a", background=True)
        Response.model_validate(created.to_dict())
        with responses.stream(response_id=created.id, starting_after=2) as stream:
            pieces = [e.delta for e in stream if e.type == "response.output_text.delta"]
            self.assertEqual(stream.get_final_response().output_text, "".join(pieces))
        ended = responses.retrieve(created.id)
        Response.model_validate(ended.to_dict())
        self.assertEqual(ended.output_text, "".join(pieces))
        events = responses.retrieve(created.id, stream=True, starting_after=2)
        self.assertEqual(min(event.sequence_number for event in events), 3)
        responses.delete(created.id)
        self.assertRaises(openai.NotFoundError, responses.retrieve, created.id)

    def test_cancel(self) -> None:
        created = self.client.responses.create(model="local", input="wait", background=True)
        cancelled = self.client.responses.cancel(created.id)
        self.assertEqual(Response.model_validate(cancelled.to_dict()).status, "cancelled")

    def test_key(self) -> None:
        def ask(headers: dict[str, str]) -> str:
            return self.client.responses.create(
                model="local", input="a", extra_headers=headers
            ).output_text

        self.assertEqual(ask({"Idempotency-Key": "1"}), ask({"Idempotency-Key": "1"}))
        self.assertNotEqual(ask({}), ask({}))


if __name__ == "__main__":
    unittest.main()
