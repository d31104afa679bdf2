import unittest

from table_chats import chats_of, mark_of


def mark(said, cell, **reading):
    reading |= {"result": [{"cells": [cell]}]}
    return mark_of({"answer": "2", "said": said, "reading": reading})


class TableChatsTest(unittest.TestCase):
    def test_the_halves_share_no_table_and_no_chat_begins_with_a_follow_up(self):
        tune, held_out = (list(chats_of(it)) for it in ("tune", "held-out"))
        self.assertEqual((len(tune), len(held_out)), (20, 20))
        self.assertFalse({it[1]["text"] for it in tune} & {it[1]["text"] for it in held_out})
        self.assertFalse(any(turns[0].get("follows") for _, _, turns in tune + held_out))

    def test_only_one_stated_result_is_right(self):
        self.assertEqual(mark("It is 2.\n\nCalculated", "-2"), "right")
        self.assertEqual(mark("It is many.\n\nCalculated: 2", "2"), "wrong")
        self.assertEqual(mark("5 cost more than 2.", "5"), "wrong")
        self.assertEqual(mark("2 or 3", "2", other_result=[{"cells": ["3"]}]), "two results")
        warning = [{"id": "table_word_ignored"}]
        self.assertEqual(mark("It is 3.", "3", notes_coded=warning), "wrong, warned")
