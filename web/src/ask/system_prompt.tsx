// The system prompt of the chat that is shown.
import { current, setSystem } from '../chats.ts';
import { words } from '../language.ts';

export const systemField = 'system-prompt';

export function SystemField() {
  const w = words.value;
  return (
    <div class="system">
      <label for={systemField}>{w.systemPrompt}</label>
      <textarea
        id={systemField}
        rows={2}
        placeholder={w.systemExample}
        aria-describedby="system-hint"
        value={current.value.system ?? ''}
        onInput={(event) => setSystem(event.currentTarget.value)}
      />
      <small id="system-hint">{w.systemHint}</small>
    </div>
  );
}

/** Shows the beginning of the system prompt while there is one. */
export function SystemChip() {
  const w = words.value;
  const text = current.value.system?.trim();
  if (!text) return null;
  const edit = () => {
    const field = document.getElementById(systemField)!;
    field.closest('details')!.open = true;
    field.focus();
  };
  return (
    <div class="system-chip">
      <button type="button" class="quiet" title={w.changeSystem} onClick={edit}>
        <b>{w.systemPrompt}</b> <bdi>{text.slice(0, 200)}</bdi>
      </button>
      <button
        type="button"
        class="quiet"
        aria-label={w.clearSystem}
        title={w.clearSystem}
        onClick={() => confirm(w.clearsSystem) && setSystem('')}
      >
        ×
      </button>
    </div>
  );
}
