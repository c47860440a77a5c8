/** The time range control of the log view: a preset, or two times in the formats that the `swarm` command accepts. */
import { useState } from 'preact/hooks';
import { addressWith, go, param } from '../address.js';
import type { Range } from '../charts/period.js';
import { serverTime } from '../link/time.js';
import { Button } from '../ui/button.js';
import { rangeForLink, rangeProblem, typedTime } from './query.js';

const OTHER = 'other';
const USUAL = [
  ['', 'Any time'],
  ['15m', 'Last 15 minutes'],
  ['1h', 'Last hour'],
  ['6h', 'Last 6 hours'],
  ['24h', 'Last 24 hours'],
  ['7d', 'Last 7 days'],
] as const;

/** Each range gets an entry in the browser's history, so that the Back button undoes the change. */
export const showRange = (range: Range): void => go(addressWith({ ...range, at: undefined }));

export function RangeChoice() {
  const range = { since: param('since'), until: param('until') };
  const key = JSON.stringify(range);
  const [editedKey, setEditedKey] = useState<string>();
  const isOther = editedKey === key || range.until !== '' || !USUAL.some(([since]) => since === range.since);
  const choose = (since: string): void => {
    setEditedKey(since === OTHER ? key : undefined);
    if (since !== OTHER) showRange({ since, until: '' });
  };
  return (
    <>
      <select
        class="logs-narrow"
        aria-label="Time range"
        value={isOther ? OTHER : range.since}
        onChange={({ currentTarget }) => choose(currentTarget.value)}
      >
        {[...USUAL, [OTHER, 'Custom range'] as const].map(([value, text]) => (
          <option key={value} value={value}>
            {text}
          </option>
        ))}
      </select>
      {isOther && <Times range={range} />}
    </>
  );
}

/** The typed text is discarded when the range in the URL changes. */
function Times({ range }: { range: Range }) {
  const key = JSON.stringify(range);
  const [draft, setDraft] = useState<{ key: string; typed: Range; problem?: string | undefined }>();
  const shown = { since: typedTime(range.since, serverTime()), until: typedTime(range.until, serverTime()) };
  const { typed, problem } = draft?.key === key ? draft : { typed: shown, problem: undefined };
  const submit = (event: Event): void => {
    event.preventDefault();
    const [trimmed, now] = [{ since: typed.since.trim(), until: typed.until.trim() }, serverTime()];
    const found = rangeProblem(trimmed, now);
    setDraft(found === undefined ? undefined : { key, typed, problem: found });
    if (found === undefined) showRange(rangeForLink(trimmed, now));
  };
  const field = (name: keyof Range, label: string, placeholder: string) => (
    <label>
      <span class="soft">{label}</span>
      <input
        placeholder={placeholder}
        autocomplete="off"
        autocapitalize="none"
        spellcheck={false}
        value={typed[name]}
        onInput={({ currentTarget }) => setDraft({ key, typed: { ...typed, [name]: currentTarget.value } })}
      />
    </label>
  );
  return (
    <form class="logs-range small" onSubmit={submit}>
      {field('since', 'Since', 'yesterday 22:00')}
      {field('until', 'Until', 'now')}
      <Button type="submit">Apply</Button>
      {problem && (
        <span role="alert" class="logs-problem">
          {problem}
        </span>
      )}
    </form>
  );
}
