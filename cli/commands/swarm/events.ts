import { readLines } from '../../../engine/streams/lines.js';
import { AUDITED_CALLS } from '../../../engine/audited-calls.js';
import type { App } from '../../app.js';
import { callUnary } from '../../call.js';
import { NodeEngineClient } from '../../containers/engine.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { swarmError } from '../../../lib/errors.js';
import { collectValues } from '../../flags/define.js';
import { parseFilters } from '../../flags/pairs.js';
import { parsePeriod } from '../../flags/period.js';
import { parseTemplate } from '../../render/template.js';
import { toRawOutput, escapeToOneLine } from '../../render/escape.js';
import type { AddCommand } from '../shared.js';

interface Options {
  filter?: string[];
  format?: string;
  since?: string;
  until?: string;
}

interface DockerEvent {
  Type: string;
  Action: string;
  Actor: { ID: string; Attributes: Record<string, string> };
  timeNano: number;
}

/** The types of cluster events, which `swarm events` streams. `docker events` shows the events of an engine. */
const EVENT_TYPES = ['service', 'node', 'network', 'secret', 'config', 'task'];
/**
 * Valid filter values. Any other value would match nothing, and the command would wait forever. AUDITED_CALLS has the
 * actions of users in containers, such as exec.
 */
const FILTER_VALUES: Readonly<Record<string, readonly string[]>> = {
  type: EVENT_TYPES,
  event: ['create', 'update', 'remove', ...Object.values(AUDITED_CALLS)],
  scope: ['swarm'],
};
const FILTER_KEYS = ['type', 'event', 'scope', 'label', 'service', 'node', 'network', 'secret', 'config', 'container'];

export const addCommand: AddCommand = (command, app) => {
  command
    .option('-f, --filter <filter>', 'Filter output based on conditions provided', collectValues)
    .option('--format <string>', "Format output: 'json' or a Go template")
    .option('--since <string>', 'Show all events created since timestamp')
    .option('--until <string>', 'Stream events until this timestamp')
    .addHelpText(
      'after',
      '\nEvents of type task show who used exec, attach, cp or port-forward, and on which container. --since reaches as far\nback as the timeline. "swarm timeline" also shows authors, differences and failed tasks.\n\nExample:\n  swarm events --filter type=task',
    )
    .action(app.action<Options>((_, options) => streamEvents(app, options)));
};

async function streamEvents(app: App, { filter = [], format = '', ...times }: Options): Promise<ExitCode> {
  const userFilters = parseFilters(filter);
  const unknownKey = Object.keys(userFilters).find((key) => !FILTER_KEYS.includes(key));
  if (unknownKey !== undefined)
    throw swarmError('INVALID_FILTER', { filter: unknownKey, known: FILTER_KEYS.join(', ') });
  for (const [key, known] of Object.entries(FILTER_VALUES)) {
    const invalidValue = userFilters[key]?.values.find((value) => !known.includes(value));
    if (invalidValue === undefined) continue;
    throw swarmError('INVALID_FILTER', {
      filter: `${key}=${invalidValue}`,
      known: known.map((value) => `${key}=${value}`).join(', '),
    });
  }
  const filters = Object.fromEntries(
    Object.entries({ type: { values: EVENT_TYPES }, ...userFilters, scope: { values: ['swarm'] } }).map(
      ([key, { values }]) => [key, values],
    ),
  );
  const { since, until } = parsePeriod(app.io, times);
  // On a host without a manager, the stream would stay open and empty. So call GetCluster there, only to fail with an
  // error that explains the reason.
  const { manager } = await callUnary(app.local, 'GetStatus', {});
  if (!manager) await app.cluster.getCluster({});
  const response = await new NodeEngineClient(app).streamFromDaemon('/events', {
    filters,
    since: since || undefined,
    until: until || undefined,
  });
  let interrupted = false;
  const removeListener = app.io.onInterrupt(() => {
    interrupted = true;
    response.destroy();
  });
  const template = format === '' || format === 'json' ? undefined : parseTemplate(format);
  try {
    for await (const line of readLines(response)) {
      if (line.trim() === '') continue;
      const event = JSON.parse(line) as DockerEvent;
      const text = template ? template(event) : format === 'json' ? line : formatEvent(event);
      app.io.out(format === '' ? `${escapeToOneLine(text)}\n` : toRawOutput(`${text}\n`));
      await app.io.drained();
    }
  } catch (error) {
    if (!interrupted) throw error;
  } finally {
    removeListener();
  }
  return interrupted ? exitCodes.interrupted : exitCodes.done;
}

function formatEvent({ Type, Action, Actor, timeNano }: DockerEvent): string {
  const attributes = Object.entries(Actor.Attributes)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([key, value]) => `${key}=${value}`);
  return `${new Date(timeNano / 1e6).toISOString()} ${Type} ${Action} ${Actor.ID} (${attributes.join(', ')})`;
}
