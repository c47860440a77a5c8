/**
 * The key `x-ready` of a service: its readiness check. Whether the settings fit together is checked later
 * (stackfiles/check). A `ValueReader` turns a YAML node into a value, and its `form` describes the accepted syntax.
 * `record` and `field` build the reader of a mapping, with the documentation of each key. `withZero` keeps an empty
 * mapping, which would otherwise count as unset.
 */
import { shellCommand } from './container.js';
import { duration } from './duration.js';
import { either, scalar } from './form.js';
import { defineReader, field, record, text, wholeNumber, withZero, reportWrongType, type ValueReader } from './read.js';

const httpPath: ValueReader<string> = defineReader(scalar('path'), (node, context) => text(node, context)?.trim());

const readyKeys = record({
  path: field(httpPath, 'The node requests this path over HTTP. A status from 200 to 299 means ready.'),
  port: field(
    wholeNumber,
    'The port of the task for `path`. Default: the only one that its `ports` and its routes lead to.',
  ),
  command: field(
    shellCommand,
    'Runs in the task, in place of `path`. Exit code 0 means ready. Text runs in `sh -c`, and a list runs as it is.',
  ),
  interval: field(duration, 'The time between two checks. Default: 2s.'),
  timeout: field(duration, 'How long one check may take. Default: 5s.'),
  retries: field(wholeNumber, 'How many checks in a row must fail before the task is not ready. Default: 3.'),
  start_period: field(duration, 'How long a new task may take to become ready. Then it has failed. Default: 5m.'),
});
export type ReadyConfig = NonNullable<ReturnType<typeof readyKeys>>;

export const ready: ValueReader<ReadyConfig> = withZero(
  defineReader(either(httpPath.form, readyKeys.form), (node, context) => {
    if (node.kind === 'map') return readyKeys(node, context);
    if (node.kind === 'scalar' && typeof node.value === 'string') return { path: node.value.trim() };
    return reportWrongType(node, context, 'a path such as /healthz, or a mapping');
  }),
);
