"""The search of the script that Murmur is compared with: BM25 over chunks of a document."""

import collections
import itertools
import math
import re

from support.documents.sets import HAN, words

CHUNK_TOKENS = 300
K1 = 1.2
B = 0.75
IS_HAN = re.compile(f"[{HAN}]")
SENTENCE_END = re.compile(r"(?<=[.!?]\s)|(?<=[。！？\n])")


def estimated_tokens(text: str) -> float:
    """Counts 0.75 tokens for a Chinese character, and 0.25 for any other."""
    return len(text) / 4 + len(IS_HAN.findall(text)) / 2


def chunks_of(text: str) -> list[str]:
    """Cuts a text between sentences. Only a sentence that is longer than a chunk is split."""
    chunks = [""]
    for sentence in SENTENCE_END.split(text):
        count = max(1, math.ceil(estimated_tokens(sentence) / CHUNK_TOKENS))
        size = max(1, math.ceil(len(sentence) / count))
        for begin in range(0, len(sentence), size):
            piece = sentence[begin : begin + size]
            if estimated_tokens(chunks[-1] + piece) > CHUNK_TOKENS:
                chunks.append("")
            chunks[-1] += piece
    return [chunk.strip() for chunk in chunks if chunk.strip()]


def terms(text: str) -> list[str]:
    """Returns the words, and each pair of neighbouring Chinese characters."""
    singles = words(text)
    pairs = itertools.pairwise(singles)
    return singles + [a + b for a, b in pairs if IS_HAN.match(a) and IS_HAN.match(b)]


class Index:
    """Ranks the chunks of one document with Okapi BM25."""

    def __init__(self, text: str) -> None:
        self.chunks = chunks_of(text)
        self.counts = [collections.Counter(terms(chunk)) for chunk in self.chunks]
        self.holders = collections.Counter(term for counts in self.counts for term in counts)
        self.mean_length = max(1, sum(it.total() for it in self.counts)) / max(1, len(self.chunks))

    def score(self, query: list[str], counts: collections.Counter[str]) -> float:
        """Returns the score of the chunk with these counts of terms."""
        damping = K1 * (1 - B + B * counts.total() / self.mean_length)
        return sum(
            math.log((len(self.chunks) + 1) / (self.holders[term] + 0.5))
            * (counts[term] * (K1 + 1) / (counts[term] + damping))
            for term in query
        )

    def best(self, question: str, count: int) -> list[str]:
        """Returns so many chunks, the best first."""
        query = sorted(set(terms(question)))
        order = sorted(range(len(self.chunks)), key=lambda at: -self.score(query, self.counts[at]))
        return [self.chunks[at] for at in order[:count]]
