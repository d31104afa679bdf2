import { useEffect, useRef } from 'preact/hooks';
import { drop } from '../asking.ts';
import { begin, chats, current, isFull, open, search, titles } from '../chats.ts';
import { Libraries } from '../documents/library.tsx';
import { words } from '../language.ts';
import { Remains } from '../remains.tsx';
import { ChatTools } from './chat_tools.tsx';
import { Composer } from './composer.tsx';
import { TurnView } from './turn_view.tsx';
import { Welcome } from './welcome.tsx';

function Chats() {
  const w = words.value;
  return (
    <nav class="chats" aria-label={w.chats}>
      <button onClick={begin}>{w.newChat}</button>
      {(chats.value.length > 1 || search.value) && (
        <input
          type="search"
          aria-label={w.searchChats}
          placeholder={w.searchChats}
          value={search.value}
          onInput={(event) => (search.value = event.currentTarget.value)}
        />
      )}
      {titles.value.length === 0 && <p>{search.value ? w.noChatFound : w.noChats}</p>}
      <ul>
        {titles.value.map(({ id, title }) => (
          <li key={id}>
            <button
              class="title"
              aria-current={id === current.value.id ? 'page' : undefined}
              onClick={() => open(id)}
            >
              {title}
            </button>
            <button
              class="quiet"
              aria-label={`${w.remove}: ${title}`}
              title={w.whatRemains}
              onClick={() => drop(id)}
            >
              ×
            </button>
          </li>
        ))}
      </ul>
      <Libraries />
      <ChatTools />
    </nav>
  );
}

export function AskView() {
  const { id, turns } = current.value;
  const end = useRef<HTMLDivElement>(null);
  // A new question is shown at once; an answer that grows does not move what somebody reads.
  const notRead = turns.at(-1)?.answer.messagesNotRead; // its note comes before the answer
  const last = turns.at(-1)?.answer;
  // The map's legend grows with the readers.
  const readers = last?.text ? undefined : last?.reading?.readers.length;
  useEffect(
    () => end.current?.scrollIntoView({ block: 'end' }),
    [id, turns.length, notRead, readers],
  );
  return (
    <div class="ask">
      <Chats />
      <main>
        <div class="turns" tabIndex={0}>
          {turns.length === 0 && <Welcome />}
          {turns.map((turn, index) => (
            <TurnView
              key={`${id} ${index}`}
              turn={turn}
              index={index}
              earlier={turns.slice(0, index)}
            />
          ))}
          <div ref={end} />
        </div>
        {isFull.value && (
          <p class="notice" role="alert">
            {words.value.noRoom}
          </p>
        )}
        <Remains />
        <Composer />
      </main>
    </div>
  );
}
