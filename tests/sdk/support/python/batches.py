"""Files and batches through OpenAI's Python client. The node at NODE_URL repeats each question."""

import json
import os
import time
import unittest

import openai


class Batches(unittest.TestCase):
    def test_from_upload_to_deletion(self) -> None:
        client = openai.OpenAI(
            base_url=os.environ["NODE_URL"] + "/v1",
            api_key="none",
            max_retries=0,
            _strict_response_validation=True,
        )
        self.addCleanup(client.close)
        body = {"model": "murmur", "messages": [{"role": "user", "content": "你好"}]}
        line = {"custom_id": "a", "method": "POST", "url": "/v1/chat/completions", "body": body}
        file = client.files.create(
            file=("requests.jsonl", f"{json.dumps(line)}\nno JSON\n".encode()),
            purpose="batch",
            expires_after={"anchor": "created_at", "seconds": 3600},
        )
        self.assertEqual(file.expires_at, file.created_at + 3600)
        self.assertEqual(client.files.wait_for_processing(file.id), file)

        batch = client.batches.create(
            input_file_id=file.id,
            endpoint="/v1/chat/completions",
            completion_window="24h",
            output_expires_after={"anchor": "created_at", "seconds": 7200},
        )
        give_up_at = time.monotonic() + 60
        while batch.status != "completed" and time.monotonic() < give_up_at:
            time.sleep(0.02)
            batch = client.batches.retrieve(batch.id)
        self.assertEqual([it.id for it in client.batches.list()], [batch.id])
        errors = batch.errors.data if batch.errors else None
        self.assertEqual([error.line for error in errors or []], [2])

        output = client.files.retrieve(batch.output_file_id or "")
        self.assertEqual(output.purpose, "batch_output")
        self.assertEqual(output.expires_at, output.created_at + 7200)
        result = json.loads(client.files.content(output.id).text)
        self.assertEqual(result["response"]["body"]["choices"][0]["message"]["content"], "你好")

        self.assertEqual(len(list(client.files.list(limit=1))), 3)
        for it in client.files.list():
            self.assertTrue(client.files.delete(it.id).deleted)
        self.assertEqual(list(client.files.list()), [])


if __name__ == "__main__":
    unittest.main()
