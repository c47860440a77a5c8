import * as v from 'valibot';
import { POSITION, type LogCalls } from '../../protocol/logs.js';
import { name, query, type Rows } from '../row.js';
import { followLog } from './follow.js';
import { readPage } from './page.js';

const source = v.object({ kind: v.picklist(['service', 'stack', 'task']), name });
const position = v.pipe(v.string(), v.maxLength(200), v.regex(POSITION));

export const logRows: Rows<LogCalls> = {
  logPage: query(
    'view',
    v.object({ source, toward: v.picklist(['earlier', 'later']), from: v.nullable(position) }),
    readPage,
  ),
  logFollow: {
    role: 'view',
    request: v.object({ source, from: v.nullable(position), known: v.array(v.object({ task: name, at: position })) }),
    serve: followLog,
  },
};
