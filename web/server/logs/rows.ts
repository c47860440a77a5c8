/** Handles the calls of the web UI's log view. */
import * as v from 'valibot';
import { parseTime, rfc3339 } from '../../../lib/clock.js';
import { retentionOf } from '../../../model/logs/retention.js';
import { POSITION, type LogCalls, type RemovedService } from '../../protocol/logs.js';
import type { Context } from '../context.js';
import { name, nothing, query, type Rows } from '../row.js';
import { countMatches } from './counts.js';
import { followLog } from './follow.js';
import { readPage } from './page.js';

const REMOVED_MAX = 200;

const position = v.pipe(v.string(), v.maxLength(800), v.regex(POSITION));
const bound = v.union([v.literal(''), v.pipe(v.string(), v.length(30), v.regex(POSITION))]);

/** The pattern is validated by the managers. */
const logQuery = v.object({
  source: v.object({ kind: v.picklist(['service', 'stack', 'task']), name }),
  of: v.picklist(['output', 'stderr', 'requests']),
  pattern: v.string(),
  ignoresCase: v.boolean(),
  since: bound,
  until: bound,
});

export const logRows: Rows<LogCalls> = {
  logPage: query(
    'view',
    v.object({ query: logQuery, toward: v.picklist(['earlier', 'later']), from: v.nullable(position) }),
    readPage,
  ),
  logFollow: {
    role: 'view',
    request: v.object({
      query: logQuery,
      from: v.nullable(position),
      known: v.array(v.object({ task: name, at: position })),
      searchedAt: v.pipe(v.number(), v.minValue(0)),
    }),
    serve: followLog,
  },
  logCounts: { role: 'view', request: logQuery, serve: countMatches },
  logRemoved: query('view', nothing, (_, context) => removedServices(context)),
};

/** Returns the services that were removed within the log retention period, whose logs may therefore still exist. */
async function removedServices({ cluster, call, clock, mirror }: Context): Promise<RemovedService[]> {
  await mirror.loaded(call.signal);
  const { age } = retentionOf((await cluster.getCluster({}, call)).spec.log_retention);
  const removed = new Map<string, RemovedService>();
  const range = { since: rfc3339(clock.now() - age), until: '', limit: REMOVED_MAX, after: '' };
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
