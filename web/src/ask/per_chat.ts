// Parts of a question that is not sent yet. Each stays with the chat in which it was given.
import { computed, effect, type Signal, signal } from '@preact/signals';
import { removed, shownId } from '../chats.ts';
import { remembered } from '../remembered.ts';

/** Holds a value for each chat, until that chat is deleted. */
export class PerChat<Value> {
  private readonly byChat: Signal<Record<string, Value>>;
  private readonly shown = computed(() => this.of(shownId.value));

  /** With a `name`, the values outlast a reload. `onDrop` gets that of a chat that was deleted. */
  constructor(
    private readonly initial: Value,
    { name, onDrop }: { name?: string; onDrop?: (value: Value) => void } = {},
  ) {
    this.byChat = name ? remembered(name, {}) : signal({});
    effect(() => {
      const all = Object.entries(this.byChat.value);
      const dropped = all.filter(([chat]) => removed.value.has(chat));
      if (dropped.length)
        this.byChat.value = Object.fromEntries(all.filter((it) => !dropped.includes(it)));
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
    return this.byChat.value[chat] ?? this.initial;
  }

  set(chat: string, value: Value) {
    this.byChat.value = { ...this.byChat.value, [chat]: value };
  }

  all(): Value[] {
    return Object.values(this.byChat.value);
  }
}
