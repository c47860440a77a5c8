import * as v from 'valibot';
import { POSITION, type LogCalls } from '../../protocol/logs.js';
import { name, nothing, query, type Rows } from '../row.js';
import { countMatches } from './counts.js';
import { followLog } from './follow.js';
import { readPage } from './page.js';
import { removedServices } from './removed.js';

const position = v.pipe(v.string(), v.maxLength(800), v.regex(POSITION));
const bound = v.union([v.literal(''), v.pipe(v.string(), v.length(30), v.regex(POSITION))]);

/** The managers check the pattern. */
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
