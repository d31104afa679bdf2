// Gives a new device its cluster, without a terminal. The node starts again after the choice.
import { signal } from '@preact/signals';
import { useAttempt } from '../attempt.ts';
import { Confirmed } from '../confirmed.tsx';
import { listed, words } from '../language.ts';
import { change, isLocal, setupState } from '../node.ts';
import { Alert } from '../saying.tsx';

interface FoundCluster {
  digits: string;
  members: string[];
  confirmed: boolean;
}

interface SetupView {
  state: 'none' | 'choosing' | 'searching' | 'unanswered' | 'starting' | 'member';
  name?: string;
  found?: FoundCluster[];
}

const setup = signal<SetupView>({ state: 'none' });
/** How many questions in a row the node has not answered. */
const silences = signal(0);
export const isSettingUp = (): boolean => !['none', 'member'].includes(setup.value.state);

/** Asks for the node's state, and goes on asking until the device is a member. */
export async function followSetup(): Promise<void> {
  while (isLocal) {
    const wasSettingUp = isSettingUp();
    // There is no answer while the node starts again.
    const view = (await setupState().catch(() => undefined)) as SetupView | undefined;
    silences.value = view ? 0 : silences.value + 1;
    if (view?.state === 'member' && wasSettingUp) {
      location.hash = '#models';
      return location.reload();
    }
    if (view) setup.value = view;
    if (!isSettingUp()) return;
    await new Promise((resolve) => setTimeout(resolve, 500));
  }
}

function Found({ cluster, join }: { cluster: FoundCluster; join: () => void }) {
  const w = words.value;
  const { digits, members, confirmed } = cluster;
  return (
    <section class="joining" aria-label={listed(members)}>
      <h3>{listed(members)}</h3>
      <output>{`${digits.slice(0, 3)} ${digits.slice(3)}`}</output>
      {confirmed ? (
        <p role="status">{w.admitThere}</p>
      ) : (
        <button class="main" onClick={join}>
          {w.digitsMatch}
        </button>
      )}
    </section>
  );
}

export function Setup() {
  const w = words.value;
  const { state, name = '', found = [] } = setup.value;
  const { attempt, failure } = useAttempt();
  const take = (step: string, digits?: string) => () =>
    void attempt(async () => {
      setup.value = (await change('/murmur/setup', { step, digits })) as SetupView;
    });
  const news = state === 'unanswered' ? w.nobodyAnswers : w.searching;
  return (
    <main class="devices setup">
      <h2>{w.setUp}</h2>
      <Alert failure={silences.value > 60 ? w.lost : failure} />
      {state === 'starting' && <p role="status">{w.startingNode}</p>}
      {state === 'choosing' && (
        <div class="offers">
          <section>
            <p>{w.firstDevice}</p>
            <button onClick={take('create')}>{w.createCluster}</button>
          </section>
          <section>
            <p>{w.furtherDevice}</p>
            <button onClick={take('search')}>{w.joinCluster}</button>
          </section>
        </div>
      )}
      {(state === 'searching' || state === 'unanswered') && (
        <>
          <p role="status">{found.length > 0 ? w.compareDigits(name) : news}</p>
          {found.map((cluster) => (
            <Found key={cluster.digits} cluster={cluster} join={take('join', cluster.digits)} />
          ))}
          <p>
            <button onClick={take('back')}>{w.goBack}</button>
          </p>
        </>
      )}
    </main>
  );
}

/** Offers to leave the cluster, and then leads to the choice of a new device. */
export function ChooseAgain({ label }: { label: string }) {
  const w = words.value;
  const leave = async () => {
    setup.value = (await change('/murmur/setup', { step: 'leave' })) as SetupView;
    await followSetup();
  };
  return (
    <Confirmed label={label} look="plain" warning={w.leavesCluster} yes={w.leaveIt} run={leave} />
  );
}
