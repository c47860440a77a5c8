/**
 * Parses a request for the history of resource usage, and finds the time series and the time steps that it asks for. A
 * stored series has a key of its kind and name, such as "service/web". The kind `requests` has a service's HTTP request
 * counts. Pure.
 */
import { DAY, MINUTE, parseTime, type Millis } from '../../../../lib/clock.js';
import { ignoreCodes, swarmError, tryCall } from '../../../../lib/errors.js';
import { limits } from '../../../../lib/limits.js';
import { suggestName } from '../../../../lib/suggestion.js';
import { STACK_LABEL } from '../../../../model/labels.js';
import { getNodeName } from '../../../../model/node/name.js';
import { STORED_MEASURES, SERIES_KINDS, type StoredMeasure, type SeriesKind } from '../../../../model/usage/history.js';
import type { GetUsageRequest } from '../../../../proto/gen/swarm/v1/GetUsageRequest.js';
import { resolveNode, resolveService } from '../../../rules/objects/resolve.js';
import type { StoreView } from '../../../store/types.js';
import { buildSeriesKey, roundDown, parseSeriesKey } from './block.js';

export interface UsageQuery {
  /** The name or id of a service, stack or node. Empty: all of them. */
  ref: string;
  kinds: readonly SeriesKind[];
  since: Millis;
  until: Millis;
  points: number;
  measures: readonly StoredMeasure[];
}

const POINTS_DEFAULT = 300;

/** Throws INVALID_FIELD. */
export function parseUsageQuery(request: Partial<GetUsageRequest>, now: Millis): UsageQuery {
  const { ref = '', kind = '', points = 0, measures = [] } = request;
  const since = parseTimeField('since', request.since ?? '');
  const until = request.until ? Math.min(parseTimeField('until', request.until), now) : now;
  if (since >= until) {
    const expected = request.until ? 'a time in the past, and before "until"' : 'a time in the past';
    throw swarmError('INVALID_FIELD', { field: 'since', value: request.since ?? '', expected });
  }
  return {
    ref,
    kinds: kind === '' ? SERIES_KINDS : [parseEnumField('kind', kind, SERIES_KINDS)],
    since,
    until,
    points: Math.min(points || POINTS_DEFAULT, limits.usage_line_points_max),
    measures:
      measures.length === 0
        ? STORED_MEASURES
        : measures.map((each) => parseEnumField('measure', each, STORED_MEASURES)),
  };
}

function parseTimeField(field: string, value: string): Millis {
  const at = parseTime(value);
  if (at >= 0) return at;
  throw swarmError('INVALID_FIELD', { field, value, expected: 'a time after 1970, such as 2026-01-31T22:00:00Z' });
}

function parseEnumField<Word extends string>(field: string, value: string, words: readonly Word[]): Word {
  const word = words.find((each) => each === value);
  if (word) return word;
  throw swarmError('INVALID_FIELD', { field, value, expected: `one of ${words.join(', ')}` });
}

export interface TimeGrid {
  start: Millis;
  step: Millis;
  count: number;
}

/** These step lengths divide a day, so a chart keeps its points as its window moves. Longer steps are whole days. */
const ROUND_MINUTES = [1, 2, 3, 4, 5, 6, 10, 12, 15, 20, 30, 60, 90, 120, 180, 240, 360, 480, 720];

/** Returns the shortest round steps, in multiples of `unit`, of which at most `points` cover the time. */
export function chooseTimeGrid(
  { since, until, points }: Pick<UsageQuery, 'since' | 'until' | 'points'>,
  unit: Millis,
): TimeGrid {
  const withStep = (step: Millis): TimeGrid => {
    const start = roundDown(since, step);
    return { start, step, count: Math.ceil((until - start) / step) };
  };
  const roundGrids = ROUND_MINUTES.map((minutes) => withStep(minutes * MINUTE));
  const start = roundDown(since, DAY);
  const step = Math.ceil((until - start) / points / DAY) * DAY;
  const inDays = { start, step, count: Math.ceil((until - start) / step) };
  return roundGrids.find(({ step, count }) => step % unit === 0 && count <= points) ?? inDays;
}

/** A series of the response: the sum of the stored series with these keys. */
export interface SelectedSeries {
  kind: string;
  name: string;
  stack: string;
  keys: string[];
}

/** Returns the keys of the stored series of HTTP request counts that belong to a selected series. */
export const listRequestKeys = ({ kind, keys }: SelectedSeries, stored: ReadonlyMap<string, string>): string[] =>
  kind === 'node'
    ? []
    : keys.map((key) => buildSeriesKey('requests', parseSeriesKey(key).name)).filter((key) => stored.has(key));

/**
 * Returns the series that the query asks for. `stored` maps the key of each series that the history has for the queried
 * time to its stack, or "" if it has none. Throws NOT_FOUND, AMBIGUOUS.
 */
export function selectSeries(
  { ref, kinds }: UsageQuery,
  stored: ReadonlyMap<string, string>,
  view: StoreView,
): SelectedSeries[] {
  const known = new Map<string, string>();
  for (const node of view.nodes.values()) known.set(buildSeriesKey('node', getNodeName(node)), '');
  for (const { spec } of view.services.values())
    known.set(buildSeriesKey('service', spec.name), spec.labels[STACK_LABEL] ?? '');
  for (const [key, stack] of stored) {
    const { kind, name } = parseSeriesKey(key);
    if (kind !== 'requests') known.set(key, stack);
    // A service that never had a task still gets requests.
    else if (!known.has(buildSeriesKey('service', name))) known.set(buildSeriesKey('service', name), '');
  }

  const singleSeries = [...known].map(([key, stack]): SelectedSeries => ({
    ...parseSeriesKey(key),
    stack,
    keys: [key],
  }));
  const servicesByStack = Map.groupBy(singleSeries, ({ stack }) => stack);
  servicesByStack.delete('');
  const stacks = [...servicesByStack].map(([name, services]): SelectedSeries => ({
    kind: 'stack',
    name,
    stack: '',
    keys: services.flatMap(({ keys }) => keys),
  }));
  const all = kinds.flatMap((kind) => [...singleSeries, ...stacks].filter((series) => series.kind === kind));
  if (ref === '') return all.filter(({ kind }) => kind !== 'stack' || kinds.length === 1);

  const getDisplayName = ({ kind, name }: SelectedSeries): string => {
    const node = kind === 'node' && view.nodes.get(name);
    return node ? getNodeName(node) : name;
  };
  const matchingByName = all.filter((series) => getDisplayName(series) === ref);
  if (matchingByName.length > 0)
    return matchingByName.flatMap((series) => [
      series,
      ...((series.kind === 'stack' && servicesByStack.get(ref)) || []),
    ]);
  const key = listKeysForId(view, ref, kinds).find((each) => known.has(each));
  const matchingById = singleSeries.filter(({ keys }) => keys[0] === key);
  if (matchingById.length > 0) return matchingById;
  const suggestion = suggestName(
    ref,
    all.map(({ name }) => name),
  );
  throw swarmError(
    'NOT_FOUND',
    { kind: kinds.length > 1 ? 'service, stack or node' : kinds.join(), ref },
    { suggestion },
  );
}

/**
 * Returns the keys that the service or node with this id may have. If several nodes have the same name, their series
 * are stored under their ids.
 */
function listKeysForId(view: StoreView, ref: string, kinds: readonly SeriesKind[]): string[] {
  const service = kinds.includes('service') && tryCall(() => resolveService(view, ref), ignoreCodes('NOT_FOUND'));
  if (service) return [buildSeriesKey('service', service.spec.name)];
  const node = kinds.includes('node') && tryCall(() => resolveNode(view, ref), ignoreCodes('NOT_FOUND'));
  return node ? [buildSeriesKey('node', node.id), buildSeriesKey('node', getNodeName(node))] : [];
}
