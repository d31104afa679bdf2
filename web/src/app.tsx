import { signal } from '@preact/signals';
import type { JSX } from 'preact';
import { AskView } from './ask/ask_view.tsx';
import { DropZone } from './ask/drop_zone.tsx';
import { BatchesView } from './batches/batches_view.tsx';
import { isLost, ownName } from './devices/cluster.ts';
import { JoinRequests } from './devices/join_requests.tsx';
import { DevicesView } from './devices/devices_view.tsx';
import { isSettingUp, Setup } from './devices/setup.tsx';
import { type Language, language, languages, setLanguage, words } from './language.ts';
import { ModelsView } from './models/models_view.tsx';
import { isLocal, isOnOwnMachine, keyWanted, notOwner, useKey } from './node.ts';
import { Why } from './saying.tsx';

/** The view that is shown, which the address names, so that the browser's back button works. */
const place = signal(location.hash);
addEventListener('hashchange', () => (place.value = location.hash));

const keptTheme = 'murmur.theme';
const showTheme = (theme: string | null) => {
  if (theme) document.documentElement.dataset.theme = theme;
};
showTheme(localStorage.getItem(keptTheme));

function changeTheme() {
  const { theme } = document.documentElement.dataset;
  const isDark = theme ? theme === 'dark' : matchMedia('(prefers-color-scheme: dark)').matches;
  const next = isDark ? 'light' : 'dark';
  localStorage.setItem(keptTheme, next);
  showTheme(next);
}

function Header() {
  const w = words.value;
  const tab = (hash: string, text: string) => (
    <a href={hash} aria-current={(place.value || '#ask') === hash ? 'page' : undefined}>
      {text}
    </a>
  );
  return (
    <header class="top">
      <img src={`.${import.meta.env.BASE_URL}icon.svg`} alt="" width={28} height={28} />
      <h1>{ownName.value || 'Murmur'}</h1>
      <nav aria-label="Murmur" inert={isSettingUp()}>
        {tab('#ask', w.ask)}
        {tab('#batches', w.batches)}
        {tab('#devices', w.devices)}
        {tab('#models', w.models)}
      </nav>
      <select
        aria-label={w.speaks}
        value={language.value}
        onChange={(event) => setLanguage(event.currentTarget.value as Language)}
      >
        {Object.entries(languages).map(([tag, { language: name }]) => (
          <option key={tag} value={tag} lang={tag}>
            {name}
          </option>
        ))}
      </select>
      <button class="quiet" aria-label={w.theme} title={w.theme} onClick={changeTheme}>
        ◐
      </button>
    </header>
  );
}

function KeyForm() {
  const w = words.value;
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    const key = new FormData(event.currentTarget as HTMLFormElement).get('key');
    useKey(String(key).trim());
  };
  return (
    <main class="key">
      <form onSubmit={submit}>
        <h2>{w.needsKey}</h2>
        {keyWanted.value === 'wrong' && <p role="alert">{w.wrongKey}</p>}
        <label>
          {w.key} <input name="key" type="password" autocomplete="current-password" required />
        </label>
        <button class="main">{w.useKey}</button>
      </form>
    </main>
  );
}

export function App() {
  const views: Record<string, () => JSX.Element> = {
    '#batches': BatchesView,
    '#devices': DevicesView,
    '#models': ModelsView,
  };
  const View = isSettingUp() ? Setup : (views[place.value] ?? AskView);
  return (
    <>
      <Header />
      {isLost.value && !keyWanted.value && !isSettingUp() && (
        <p class="notice" role="alert">
          {isOnOwnMachine ? words.value.lost : words.value.lostOnPhone}
        </p>
      )}
      {isLocal && <JoinRequests />}
      {notOwner.value && (View === DevicesView || View === ModelsView) && (
        <div class="notice" role="status">
          <Why failure={notOwner.value} />
        </div>
      )}
      {/* The key draws the view anew, without its controls, when the node has refused them. */}
      {keyWanted.value ? <KeyForm /> : <View key={isLocal} />}
      <DropZone />
    </>
  );
}
