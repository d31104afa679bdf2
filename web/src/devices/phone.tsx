// Opens the page to a phone in the home network, and shows its address as a QR code.
import { encode } from 'uqr';
import { useEffect, useState } from 'preact/hooks';
import { useAttempt } from '../attempt.ts';
import { words } from '../language.ts';
import { change, phoneLink } from '../node.ts';
import { Alert } from '../saying.tsx';

function Code({ text }: { text: string }) {
  const { data, size } = encode(text, { border: 2 });
  const dots = data.flatMap((row, y) =>
    row.flatMap((dark, x) => (dark ? [`M${x} ${y}h1v1h-1z`] : [])),
  );
  return (
    <svg class="code" viewBox={`0 0 ${size} ${size}`} role="img" aria-label={words.value.code}>
      <rect width={size} height={size} fill="#fff" />
      <path d={dots.join('')} fill="#000" />
    </svg>
  );
}

export function Phone() {
  const w = words.value;
  const [url, setUrl] = useState('');
  const [news, setNews] = useState<'phoneRenewed' | 'phoneClosed'>();
  const { attempt, isBusy, failure } = useAttempt();
  // If this fails, the button that opens the link says why.
  useEffect(
    () =>
      void phoneLink().then(
        (link) => setUrl((newer) => newer || link),
        () => undefined,
      ),
    [],
  );
  const order = (path: `/murmur/${string}`, done?: typeof news) => async () => {
    if (isBusy) return;
    setNews(undefined);
    await attempt(async () => {
      setUrl(((await change(path, {})) as { url?: string }).url ?? '');
      setNews(done);
    });
  };
  return (
    <section class="phone" aria-label={w.onPhone}>
      {url && <Code text={url} />}
      <div>
        <h3>{w.onPhone}</h3>
        <p>{url ? w.scan : w.phoneHint}</p>
        {url && <code>{url}</code>}
        <div class="buttons">
          {url && (
            <button onClick={order('/murmur/phone/renew', 'phoneRenewed')}>{w.renewPhone}</button>
          )}
          <button
            onClick={url ? order('/murmur/phone/close', 'phoneClosed') : order('/murmur/phone')}
          >
            {url ? w.closePhone : w.openOnPhone}
          </button>
        </div>
        {news && <p role="status">{w[news]}</p>}
        <Alert failure={failure} />
      </div>
    </section>
  );
}
