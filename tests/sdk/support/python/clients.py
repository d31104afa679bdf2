"""The official Python clients of OpenAI, Anthropic and Ollama against the node at NODE_URL.

Its own model calls `add` whatever it is asked; two peers answer "9" to everything. So several
models answer with 9 where they are asked for text, and with a call where they may call the tool.
"""

import json
import os
import unittest

import anthropic
import ollama
import openai

URL = os.environ["NODE_URL"]
QUESTION = [{"role": "user", "content": "What is 4 plus 5?"}]
NUMBERS = {"a": 4, "b": 5}
SCHEMA = {
    "type": "object",
    "properties": {"a": {"type": "integer"}, "b": {"type": "integer"}},
    "required": ["a", "b"],
}
ADD = {"name": "add", "description": "adds", "parameters": SCHEMA}
MODELS = ("local", "murmur")


def is_call(name, numbers, is_forced):
    """Forced into JSON, this small model writes any numbers."""
    if is_forced:
        return name == "add" and all(isinstance(numbers[key], int) for key in "ab")
    return (name, numbers) == ("add", NUMBERS)


class OpenAI(unittest.TestCase):
    def setUp(self):
        self.client = openai.OpenAI(base_url=URL + "/v1", api_key="none", max_retries=0)
        self.addCleanup(self.client.close)

    def respond(self, streams, **request):
        """The response, and of a stream also the text that came piece by piece."""
        if not streams:
            return self.client.responses.create(**request), None
        with self.client.responses.stream(**request) as stream:
            pieces = [e.delta for e in stream if e.type == "response.output_text.delta"]
            return stream.get_final_response(), "".join(pieces)

    def test_chat(self):
        answer = self.client.chat.completions.create(model="murmur", messages=QUESTION)
        self.assertEqual(answer.choices[0].message.content, "9")
        stream = self.client.chat.completions.create(
            model="murmur", messages=QUESTION, stream=True, stream_options={"include_usage": True}
        )
        chunks = list(stream)
        text = "".join(c.choices[0].delta.content or "" for c in chunks if c.choices)
        self.assertEqual(text, "9")
        self.assertGreater(chunks[-1].usage.total_tokens, 0)

    def test_responses(self):
        for streams in (False, True):
            response, pieces = self.respond(
                streams, model="murmur", instructions="Be brief.", input="What is 4 plus 5?"
            )
            self.assertEqual(response.output_text, "9")
            self.assertIn(pieces, (None, "9"))
            self.assertEqual((response.status, response.model), ("completed", "murmur"))
            self.assertGreater(response.usage.output_tokens, 0)

    def test_responses_with_tools(self):
        tools = [{"type": "function", "strict": False, **ADD}]
        for model in MODELS:
            for choice, streams in (
                ("auto", False),
                ("auto", True),
                ("required", False),
                ({"type": "function", "name": "add"}, True),
            ):
                with self.subTest(model=model, choice=choice, streams=streams):
                    response, _ = self.respond(
                        streams, model=model, input=QUESTION, tools=tools, tool_choice=choice
                    )
                    (call,) = [i for i in response.output if i.type == "function_call"]
                    numbers = json.loads(call.arguments)
                    self.assertTrue(is_call(call.name, numbers, choice != "auto"), call)
            result = {"type": "function_call_output", "call_id": call.call_id, "output": "9"}
            items = [*QUESTION, *response.output, result]
            closing = self.client.responses.create(model=model, input=items)
            self.assertEqual(closing.output_text == "9", model == "murmur")

    def test_embeddings_and_models(self):
        texts = self.client.embeddings.create(model="local", input=["one", "two"])
        self.assertEqual([e.index for e in texts.data], [0, 1])
        self.assertIn("murmur", [model.id for model in self.client.models.list()])

    def test_errors(self):
        with self.assertRaises(openai.NotFoundError) as unknown:
            self.client.responses.create(model="gpt-9", input="Hi")
        self.assertEqual(unknown.exception.code, "model_not_found")
        with self.assertRaises(openai.BadRequestError) as stored:
            self.client.responses.create(model="murmur", input="Hi", previous_response_id="resp_1")
        self.assertEqual(stored.exception.param, "previous_response_id")
        with self.assertRaises(openai.BadRequestError) as empty:
            self.client.embeddings.create(model="local", input=[])
        self.assertEqual(empty.exception.param, "input")
        for tokens in ([9, 19], [[9, 19]]):
            with self.assertRaisesRegex(openai.BadRequestError, "check_embedding_ctx_length"):
                self.client.embeddings.create(model="local", input=tokens)


class Anthropic(unittest.TestCase):
    def setUp(self):
        self.client = anthropic.Anthropic(base_url=URL, api_key="none", max_retries=0)
        self.addCleanup(self.client.close)

    def ask(self, streams, **request):
        if not streams:
            return self.client.messages.create(max_tokens=400, **request)
        with self.client.messages.stream(max_tokens=400, **request) as stream:
            return stream.get_final_message()

    def test_messages(self):
        for streams in (False, True):
            message = self.ask(streams, model="murmur", system="Be brief.", messages=QUESTION)
            self.assertEqual([block.text for block in message.content], ["9"])
            self.assertEqual((message.stop_reason, message.model), ("end_turn", "murmur"))
            self.assertGreater(message.usage.input_tokens, 0)
            self.assertGreater(message.usage.output_tokens, 0)

    def test_messages_with_tools(self):
        tools = [{"name": "add", "description": "adds", "input_schema": SCHEMA}]
        for model in MODELS:
            for choice, streams in (
                ({"type": "auto"}, False),
                ({"type": "auto"}, True),
                ({"type": "any"}, False),
                ({"type": "tool", "name": "add"}, True),
            ):
                with self.subTest(model=model, choice=choice, streams=streams):
                    message = self.ask(
                        streams, model=model, messages=QUESTION, tools=tools, tool_choice=choice
                    )
                    (call,) = [b for b in message.content if b.type == "tool_use"]
                    is_forced = choice != {"type": "auto"}
                    self.assertTrue(is_call(call.name, call.input, is_forced), call)
                    self.assertEqual(message.stop_reason, "tool_use")
            result = {"type": "tool_result", "tool_use_id": call.id, "content": "9"}
            said = {"role": "assistant", "content": message.content}
            turns = [*QUESTION, said, {"role": "user", "content": [result]}]
            closing = self.ask(False, model=model, messages=turns)
            self.assertEqual(closing.content[0].text == "9", model == "murmur")

    def test_a_cut_call_is_no_call(self):
        request = {"messages": QUESTION, "tools": [{"name": "add", "input_schema": SCHEMA}]}
        for model in MODELS:
            for streams in (False, True):
                message = self.ask(streams, model=model, stop_sequences=['"b"'], **request)
                self.assertNotIn("tool_use", [block.type for block in message.content])

    def test_errors(self):
        with self.assertRaises(anthropic.NotFoundError):
            self.ask(False, model="claude-9", messages=QUESTION)
        with self.assertRaises(anthropic.BadRequestError) as empty:
            self.ask(True, model="murmur", messages=[])
        self.assertIn("messages", str(empty.exception))


class Ollama(unittest.TestCase):
    def setUp(self):
        self.client = ollama.Client(host=URL)
        self.addCleanup(self.client.close)

    def ask(self, streams, **request):
        """The text and the tool calls of an answer, and its last object."""
        answer = self.client.chat(stream=streams, **request)
        parts = list(answer) if streams else [answer]
        calls = [call.function for part in parts for call in part.message.tool_calls or []]
        return "".join(part.message.content or "" for part in parts), calls, parts[-1]

    def test_chat(self):
        for streams in (False, True):
            text, _, last = self.ask(streams, model="murmur:latest", messages=QUESTION)
            self.assertEqual(text, "9")
            self.assertEqual((last.done, last.done_reason), (True, "stop"))
            self.assertGreater(last.eval_count, 0)
        answer = self.client.generate(model="murmur", prompt="What is 4 plus 5?")
        self.assertEqual(answer.response, "9")

    def test_tools(self):
        tools = [{"type": "function", "function": ADD}]
        for model in MODELS:
            for streams in (False, True):
                with self.subTest(model=model, streams=streams):
                    _, calls, _ = self.ask(streams, model=model, messages=QUESTION, tools=tools)
                    (call,) = calls
                    self.assertTrue(is_call(call.name, call.arguments, False), call)
            said = {"role": "assistant", "content": "", "tool_calls": [{"function": call}]}
            result = {"role": "tool", "tool_name": "add", "content": "9"}
            text, _, _ = self.ask(False, model=model, messages=[*QUESTION, said, result])
            self.assertEqual(text == "9", model == "murmur")

    def test_a_cut_call_is_no_call(self):
        request = {"messages": QUESTION, "tools": [{"type": "function", "function": ADD}]}
        options = {"stop": ['"b"']}
        for model in MODELS:
            for streams in (False, True):
                _, calls, last = self.ask(streams, model=model, options=options, **request)
                self.assertEqual((calls, last.done_reason), ([], "length"))

    def test_format(self):
        text, _, _ = self.ask(False, model="local", messages=QUESTION, format=SCHEMA)
        self.assertEqual(sorted(json.loads(text)), ["a", "b"])

    def test_embeddings_and_models(self):
        texts = self.client.embed(model="local", input=["one", "two"])
        self.assertEqual(len(texts.embeddings), 2)
        self.assertIn("murmur:latest", [model.model for model in self.client.list().models])
        self.assertIn("tools", self.client.show("murmur").capabilities)
        self.assertEqual(len(self.client.ps().models), 1)

    def test_errors(self):
        with self.assertRaises(ollama.ResponseError) as unknown:
            self.ask(True, model="llama3.2", messages=QUESTION)
        self.assertEqual(unknown.exception.status_code, 404)
        self.assertIn("no such model", unknown.exception.error)


if __name__ == "__main__":
    unittest.main()
