// Parts of a question that is not sent yet. Each stays with the chat in which it was given.
import { computed, effect, signal } from '@preact/signals';
import { removed, shownId } from '../chats.ts';

/** Holds a value for each chat, until that chat is deleted. */
export class PerChat<Value> {
  private readonly byChat = signal(new Map<string, Value>());
  private readonly shown = computed(() => this.of(shownId.value));

  /** `onDrop` gets the value of a chat that was deleted. */
  constructor(
    private readonly initial: Value,
    onDrop?: (value: Value) => void,
  ) {
    effect(() => {
      const all = [...this.byChat.value];
      const dropped = all.filter(([chat]) => removed.value.has(chat));
      if (dropped.length) this.byChat.value = new Map(all.filter((it) => !dropped.includes(it)));
      for (const [, value] of dropped) onDrop?.(value);
    });
  }

  /** The value of the chat that is shown. */
  get value(): Value {
    return this.shown.value;
  }

  set value(value: Value) {
    this.set(shownId.value, value);
  }

  of(chat: string): Value {
    return this.byChat.value.get(chat) ?? this.initial;
  }

  set(chat: string, value: Value) {
    this.byChat.value = new Map(this.byChat.value).set(chat, value);
  }

  all(): Value[] {
    return [...this.byChat.value.values()];
  }
}
