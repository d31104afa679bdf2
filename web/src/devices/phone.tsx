// Opens the page to a phone in the home network, and shows its address as a QR code.
import { encode } from 'uqr';
import { useEffect, useState } from 'preact/hooks';
import { useAttempt } from '../attempt.ts';
import { words } from '../language.ts';
import { change, type PhoneLink, phoneLink } from '../node.ts';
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

type Order = 'renew' | 'close';

export function Phone() {
  const w = words.value;
  const [link, setLink] = useState<PhoneLink>();
  const [news, setNews] = useState<'phoneRenewed' | 'phoneClosed'>();
  const [unconfirmed, setUnconfirmed] = useState<Order>();
  const { attempt, isBusy, failure } = useAttempt();
  // If this fails, the button that opens the link says why.
  useEffect(
    () =>
      void phoneLink().then(
        (found) => setLink((newer) => newer ?? found),
        () => undefined,
      ),
    [],
  );
  const { url = '', waiting = false } = link ?? {};
  // A browser stores chats by address, and every new link has another one than these.
  const isPlain = url.startsWith('http:');
  const send = async (order?: Order) => {
    if (isBusy) return;
    setNews(undefined);
    setUnconfirmed(undefined);
    await attempt(async () => {
      setLink((await change(order ? `/murmur/phone/${order}` : '/murmur/phone', {})) as PhoneLink);
      setNews(order && (order === 'renew' ? 'phoneRenewed' : 'phoneClosed'));
    });
  };
  const ask = (order: Order) => () => setUnconfirmed(order);
  const exists = url !== '' || waiting;
  return (
    <section class="phone" aria-label={w.onPhone}>
      <div>
        <h3>{w.onPhone}</h3>
        <p>{waiting ? w.phoneWaits : url ? w.scan : w.phoneHint}</p>
        {isPlain ? (
          <p>{w.phoneIsPlain(w.chatTools, w.exportChats, w.importChats)}</p>
        ) : (
          <p>{w.phoneWarning}</p>
        )}
        {url && <code>{url}</code>}
        {url && !isPlain && <p>{w.phoneLasts}</p>}
        <div class="buttons">
          {exists && <button onClick={ask('renew')}>{w.renewPhone}</button>}
          <button onClick={exists ? ask('close') : () => void send()}>
            {exists ? w.closePhone : w.openOnPhone}
          </button>
        </div>
        {unconfirmed && (
          <div class="sure">
            {isPlain && unconfirmed === 'renew' && <p>{w.phoneWarning}</p>}
            <p role="status">{isPlain ? w.phoneChatsSaved : w.phonesLoseLink}</p>
            <button class="main" onClick={() => void send(unconfirmed)}>
              {w.phoneGoOn}
            </button>
            <button onClick={() => setUnconfirmed(undefined)}>{w.cancel}</button>
          </div>
        )}
        {url && !isPlain && (
          <a href="./murmur/phone/certificate" download="murmur.crt">
            {w.phoneCertificate}
          </a>
        )}
        {news && <p role="status">{w[news]}</p>}
        <Alert failure={failure} />
      </div>
      {url && <Code text={url} />}
    </section>
  );
}
