import { useState } from 'preact/hooks';
import { type Failure, failureOf } from './coded.ts';

/** Runs the requests of a control, and keeps whether one is under way and why the last failed. */
export function useAttempt() {
  const [isBusy, setBusy] = useState(false);
  const [failure, setFailure] = useState<Failure>();
  const attempt = async (request: () => Promise<unknown>) => {
    setBusy(true);
    setFailure(undefined);
    await request().catch((error: unknown) => setFailure(failureOf(error)));
    setBusy(false);
  };
  return { attempt, isBusy, failure };
}
