// Offers the reranker under a look-up that had none, and found nothing to support an answer.
import { signal } from '@preact/signals';
import { words } from '../language.ts';
import { models } from '../models/models.ts';
import { isLocal } from '../node.ts';
import type { Report } from './reading.ts';

const doubts = ['answer_unsupported', 'not_in_files'];
const kept = 'murmur.reranker-hint';
const isDismissed = signal(localStorage.getItem(kept) !== null);

function dismiss() {
  localStorage.setItem(kept, 'dismissed');
  isDismissed.value = true;
}

export function RerankerHint({ report }: { report: Report }) {
  const w = words.value;
  const { rerankers = [] } = models.value;
  const canGet = isLocal && rerankers.length > 0 && rerankers.every((it) => !it.here);
  const isDoubted = report.notes_coded?.some((it) => doubts.includes(it?.id ?? ''));
  const isMiss = report.way === 'lookup' && (!report.found || isDoubted);
  if (!isMiss || report.reranker || report.embedder || !canGet || isDismissed.value) return null;
  return (
    <p class="reranker-hint">
      {w.rerankerHint} <a href="#models">{w.getReranker}</a>
      <button class="quiet" aria-label={w.hideHint} title={w.hideHint} onClick={dismiss}>
        ×
      </button>
    </p>
  );
}
