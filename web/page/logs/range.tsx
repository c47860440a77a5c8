/** The time range control of the log view: a preset, or two times in the formats that the `swarm` command accepts. */
import { useState } from 'preact/hooks';
import { buildUrlWithParams, navigate, getQueryParam } from '../router.js';
import type { RangeParams } from '../charts/period.js';
import { getServerTime } from '../link/time.js';
import { Button } from '../ui/button.js';
import { normalizeRange, findRangeError, toEditableTime } from './query.js';

const CUSTOM = 'other';
/** Each preset is a value for `since`. An empty `since` or `until` means no bound. */
const PRESETS = [
  ['', 'Any time'],
  ['15m', 'Last 15 minutes'],
  ['1h', 'Last hour'],
  ['6h', 'Last 6 hours'],
  ['24h', 'Last 24 hours'],
  ['7d', 'Last 7 days'],
] as const;

/**
 * Puts the range into the URL, as a new entry in the browser's history, so that the Back button undoes the change. Also
 * drops the parameter `at`, which points to a position in the log.
 */
export const navigateToRange = (range: RangeParams): void => navigate(buildUrlWithParams({ ...range, at: undefined }));

export function LogRangeSelect() {
  const range = { since: getQueryParam('since'), until: getQueryParam('until') };
  const key = JSON.stringify(range);
  const [customChosenForKey, setCustomChosenForKey] = useState<string>();
  const isCustom =
    customChosenForKey === key || range.until !== '' || !PRESETS.some(([since]) => since === range.since);
  const choose = (since: string): void => {
    setCustomChosenForKey(since === CUSTOM ? key : undefined);
    if (since !== CUSTOM) navigateToRange({ since, until: '' });
  };
  return (
    <>
      <select
        class="logs-narrow"
        aria-label="Time range"
        value={isCustom ? CUSTOM : range.since}
        onChange={({ currentTarget }) => choose(currentTarget.value)}
      >
        {[...PRESETS, [CUSTOM, 'Custom range'] as const].map(([value, text]) => (
          <option key={value} value={value}>
            {text}
          </option>
        ))}
      </select>
      {isCustom && <CustomRangeForm range={range} />}
    </>
  );
}

/** The typed text is discarded when the range in the URL changes. */
function CustomRangeForm({ range }: { range: RangeParams }) {
  const key = JSON.stringify(range);
  const [draft, setDraft] = useState<{ key: string; typed: RangeParams; problem?: string | undefined }>();
  const initial = {
    since: toEditableTime(range.since, getServerTime()),
    until: toEditableTime(range.until, getServerTime()),
  };
  const { typed, problem } = draft?.key === key ? draft : { typed: initial, problem: undefined };
  const submit = (event: Event): void => {
    event.preventDefault();
    const [trimmed, now] = [{ since: typed.since.trim(), until: typed.until.trim() }, getServerTime()];
    const error = findRangeError(trimmed, now);
    setDraft(error === undefined ? undefined : { key, typed, problem: error });
    if (error === undefined) navigateToRange(normalizeRange(trimmed, now));
  };
  const renderField = (name: keyof RangeParams, label: string, placeholder: string) => (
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
      {renderField('since', 'Since', 'yesterday 22:00')}
      {renderField('until', 'Until', 'now')}
      <Button type="submit">Apply</Button>
      {problem && (
        <span role="alert" class="logs-problem">
          {problem}
        </span>
      )}
    </form>
  );
}
