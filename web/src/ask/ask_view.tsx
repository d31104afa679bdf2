import { useState } from 'preact/hooks';
import { begin, chats, current, remove, search, shownId, titles } from '../chats.ts';
import { Libraries } from '../documents/library.tsx';
import { words } from '../language.ts';
import { isFull } from '../records.ts';
import { Remains } from '../remains.tsx';
import { placeOf } from '../turns.ts';
import { ChatTools } from './chat_tools.tsx';
import { Composer } from './composer.tsx';
import { useEndInView } from './end_in_view.ts';
import { once } from './keys.ts';
import { TurnView } from './turn_view.tsx';
import { Welcome } from './welcome.tsx';

/** Scrolls to a part that is unfolded, because it may open below the list's edge. */
function reveal({ target }: Event) {
  if (target instanceof HTMLDetailsElement && target.open)
    target.scrollIntoView({ block: 'nearest' });
}

function Chats() {
  const w = words.value;
  // Only a narrow screen folds the list.
  const [isOpen, setOpen] = useState(false);
  const show = (id?: string) => {
    if (id) shownId.value = id;
    else begin();
    setOpen(false);
  };
  return (
    <nav class={isOpen ? 'chats open' : 'chats'} aria-label={w.chats} onToggleCapture={reveal}>
      <div class="first-row">
        <button onClick={() => show()}>{w.newChat}</button>
        <button class="unfold" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
          {w.allChats(chats.value.length)}
        </button>
      </div>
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
              aria-current={id === shownId.value ? 'page' : undefined}
              onClick={() => show(id)}
            >
              {title}
            </button>
            <button
              class="quiet"
              aria-label={`${w.remove}: ${title}`}
              title={w.whatRemains}
              onClick={once(() => confirm(w.deleteChat(title)) && remove(id))}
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
  const place = useEndInView(`${id} ${turns.at(-1)?.id}`);
  return (
    <div class="ask">
      <Chats />
      <main>
        <div class="turns" tabIndex={0} ref={place}>
          {turns.length === 0 && <Welcome />}
          {turns.map((turn, index) => (
            <TurnView
              key={`${id} ${placeOf(turn)}`}
              turn={turn}
              index={index}
              earlier={turns.slice(0, index)}
            />
          ))}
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
