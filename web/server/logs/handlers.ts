/**
 * Handles the calls of the web UI's log view. Each handler names the lowest role that may call it (`view`), and the
 * schema of its request. A position identifies a log entry: it is a timestamp of 30 characters, followed by a
 * tie-breaker.
 */
import * as v from 'valibot';
import { parseTime, formatRfc3339 } from '../../../lib/clock.js';
import { resolveLogRetention } from '../../../model/logs/retention.js';
import { POSITION_PATTERN, type LogCalls, type RemovedService } from '../../protocol/logs.js';
import type { WebUiCallContext } from '../context.js';
import { nameSchema, emptySchema, defineQuery, type CallHandlerMap } from '../call-handler.js';
import { countMatches } from './counts.js';
import { followLog } from './follow.js';
import { readLogPage } from './page.js';

const REMOVED_MAX = 200;

const positionSchema = v.pipe(v.string(), v.maxLength(800), v.regex(POSITION_PATTERN));
/** One end of a time range: a timestamp, or "" for no limit. */
const timeBoundSchema = v.union([v.literal(''), v.pipe(v.string(), v.length(30), v.regex(POSITION_PATTERN))]);

/**
 * `of` selects the tasks' output, only their stderr, or the reverse proxy's request log. The search pattern is
 * validated by the managers.
 */
const logQuerySchema = v.object({
  source: v.object({ kind: v.picklist(['service', 'stack', 'task']), name: nameSchema }),
  of: v.picklist(['output', 'stderr', 'requests']),
  pattern: v.string(),
  ignoresCase: v.boolean(),
  since: timeBoundSchema,
  until: timeBoundSchema,
});

/**
 * `logPage` reads one page of lines, and `logFollow` streams new lines; its `known` has the last line of each task that
 * the browser already has. `logCounts` counts the matches of a search, and `logRemoved` lists removed services.
 */
export const logHandlers: CallHandlerMap<LogCalls> = {
  logPage: defineQuery(
    'view',
    v.object({ query: logQuerySchema, toward: v.picklist(['earlier', 'later']), from: v.nullable(positionSchema) }),
    readLogPage,
  ),
  logFollow: {
    role: 'view',
    request: v.object({
      query: logQuerySchema,
      from: v.nullable(positionSchema),
      known: v.array(v.object({ task: nameSchema, at: positionSchema })),
      searchedAt: v.pipe(v.number(), v.minValue(0)),
    }),
    serve: followLog,
  },
  logCounts: { role: 'view', request: logQuerySchema, serve: countMatches },
  logRemoved: defineQuery('view', emptySchema, (_, context) => listRemovedServices(context)),
};

/**
 * Returns the services that were removed within the log retention period, whose logs may therefore still exist. They
 * are found in the cluster's event history (`timeline`). Those that exist again in the cached cluster state (`mirror`)
 * are left out.
 */
async function listRemovedServices({ cluster, call, clock, mirror }: WebUiCallContext): Promise<RemovedService[]> {
  await mirror.waitUntilLoaded(call.signal);
  const { age } = resolveLogRetention((await cluster.getCluster({}, call)).spec.log_retention);
  const removed = new Map<string, RemovedService>();
  const range = { since: formatRfc3339(clock.now() - age), until: '', limit: REMOVED_MAX, after: '' };
  await cluster.timeline(
    { ...range, follow: false, events: false, only_new: false, subjects: [], types: ['service.removed'] },
    call,
    {
      write({ entries }) {
        for (const { type, service: name, stack, time } of entries)
          if (type === 'service.removed') removed.set(name, { name, stack, at: parseTime(time) });
        return true;
      },
      onDrain: (listener) => listener(),
    },
  );
  for (const { spec } of mirror.state.services.values()) removed.delete(spec.name);
  return [...removed.values()].sort((a, b) => b.at - a.at);
}
