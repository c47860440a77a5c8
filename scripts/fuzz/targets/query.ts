/** The URL of a request: its path, filters, times and flags. */
import assert from 'node:assert/strict';
import { matchesEventFilters, canMatchEngineEvents, canMatchSwarmEvents } from '../../../api/event-filters.js';
import type { ApiEvent } from '../../../api/events.js';
import { parseFilters, parseFlag, parseObjectVersion, formatFilters } from '../../../engine/http/query.js';
import { parseTimeParameter } from '../../../api/routes/events.js';
import { parseRequestTarget } from '../../../engine/http/target.js';
import { formatRfc3339 } from '../../../lib/clock.js';
import { formatLogSince } from '../../../engine/streams/logs.js';
import type { Random } from '../../../lib/random.js';
import { pick, some, type Target } from '../inputs.js';
import { unlessRefused } from '../refusals.js';

const STEPS = ['node', 'h1', 'v1.41', 'v1.9', 'containers', 'json', '_ping', '', '.', '..', '%2e%2E', '%2F', '%3F'];
const KEYS = ['label', 'type', 'scope', 'event', 'service', 'image', 'label!', '__proto__', 'toString', '0'];
const VALUES = ['"a=b"', '"service"', '""', '"__proto__"', '"\\ud800"', '1', 'true', 'null', '[]', '{"toString":1}'];
const TIMES = [
  ...['', '0', '1700000000', '1700000000.999999999', '999999999999999', '2024-02-29T23:59:59.123456789+01:00'],
  ...['0001-01-01T00:00:00Z', '+275760-09-13T00:00:00Z', '-000001-01-01', 'May 5, 2020 (x)'],
];
const EVENT = { Type: 'service', Action: 'create', Actor: { ID: 'a', Attributes: { a: 'b' } }, scope: 'swarm' };

function anyFilters(random: Random): string {
  const list = (): string => `[${some(random, 3, () => pick(random, VALUES)).join()}]`;
  const set = (): string => `{${some(random, 3, () => `"${pick(random, KEYS)}":true`).join()}}`;
  const entry = (): string => `"${pick(random, KEYS)}":${pick(random, [list, set, () => pick(random, VALUES)])()}`;
  return `{${some(random, 3, entry).join()}}`;
}

function checkFilters(query: URLSearchParams): void {
  const wanted = unlessRefused(['REQUEST_UNFIT'], () => parseFilters(query));
  if (!wanted) return;
  const sets = (of: typeof wanted) => new Map(Object.entries(of).map(([key, { values }]) => [key, new Set(values)]));
  assert.deepEqual(sets(parseFilters(new URLSearchParams({ filters: formatFilters(wanted) }))), sets(wanted));
  if (matchesEventFilters(wanted, EVENT as unknown as ApiEvent)) assert.ok(canMatchSwarmEvents(wanted));
  canMatchEngineEvents(wanted);
}

function checkTime(text: string): void {
  const at = unlessRefused(['INVALID_FIELD'], () => parseTimeParameter(text));
  if (at === undefined) return;
  assert.match(formatRfc3339(at), /^\d{4}-/);
  assert.equal(parseTimeParameter(formatRfc3339(at)), Math.trunc(at));
  assert.match(formatLogSince(formatRfc3339(at)), /^-?\d+\.\d{9}$/);
}

export const query: Target = {
  words: [...STEPS, ...VALUES, ...'/?&=%+#[{(9 ', '/a', '/..', '%25', '%00', '%ff', '%c3%a4', '%5B', '&a=', '/v1.41'],
  // Node.js accepts 16 kB. More makes quadratic work easier to see.
  longBytes: 200_000,
  sample(random) {
    const path = some(random, 5, () => pick(random, STEPS)).join('/');
    const encode = pick(random, [encodeURIComponent, String]);
    const [since, version] = [pick(random, TIMES), pick(random, TIMES)];
    return Buffer.from(`/${path}?filters=${encode(anyFilters(random))}&since=${encode(since)}&version=${version}`);
  },
  check(input) {
    const text = input.toString('latin1'); // as Node.js reads the first line of a request
    const target = unlessRefused(['BODY_UNREADABLE', 'VERSION_REFUSED'], () => parseRequestTarget(text));
    if (!target) return;
    const { path, url, query } = target;
    const [sent = ''] = url.split('?', 1);
    assert.equal(decodeURIComponent(sent), path, 'the engine gets the path that was checked');
    assert.doesNotMatch(path, /^[^/]|\/\/|\/\.\.?(\/|$)/, 'the engine has nothing to clean');
    checkFilters(query);
    checkTime(query.get('since') ?? '');
    parseFlag(query, 'since');
    assert.ok(Number.isSafeInteger(unlessRefused(['REQUEST_UNFIT'], () => parseObjectVersion(query)) ?? 0));
  },
};
