import { linesOf } from '../../../engine/streams/lines.js';
import { AUDITED_CALLS } from '../../../engine/audited-calls.js';
import type { App } from '../../app.js';
import { unary } from '../../call.js';
import { NodeEngine } from '../../containers/engine.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { swarmError } from '../../../lib/errors.js';
import { collect } from '../../flags/define.js';
import { parseFilters } from '../../flags/pairs.js';
import { parsePeriod } from '../../flags/period.js';
import { parseTemplate } from '../../render/template.js';
import { exact, onOneLine } from '../../render/visible.js';
import type { AddCommand } from '../shared.js';

interface Options {
  filter?: string[];
  format?: string;
  since?: string;
  until?: string;
}

interface Event {
  Type: string;
  Action: string;
  Actor: { ID: string; Attributes: Record<string, string> };
  timeNano: number;
}

/** Types of cluster events. `docker events` shows the events of an engine. */
const TYPES = ['service', 'node', 'network', 'secret', 'config', 'task'];
/** Valid filter values. Any other value would match nothing, and the command would wait forever. */
const VALUES: Readonly<Record<string, readonly string[]>> = {
  type: TYPES,
  event: ['create', 'update', 'remove', ...Object.values(AUDITED_CALLS)],
  scope: ['swarm'],
};
const KEYS = ['type', 'event', 'scope', 'label', 'service', 'node', 'network', 'secret', 'config', 'container'];

export const addCommand: AddCommand = (command, app) => {
  command
    .option('-f, --filter <filter>', 'Filter output based on conditions provided', collect)
    .option('--format <string>', "Format output: 'json' or a Go template")
    .option('--since <string>', 'Show all events created since timestamp')
    .option('--until <string>', 'Stream events until this timestamp')
    .addHelpText(
      'after',
      '\nEvents of type task show who used exec, attach, cp or port-forward, and on which container. --since reaches as far\nback as the timeline. "swarm timeline" also shows authors, differences and failed tasks.\n\nExample:\n  swarm events --filter type=task',
    )
    .action(app.action<Options>((_, options) => follow(app, options)));
};

async function follow(app: App, { filter = [], format = '', ...times }: Options): Promise<ExitCode> {
  const given = parseFilters(filter);
  const unknown = Object.keys(given).find((key) => !KEYS.includes(key));
  if (unknown !== undefined) throw swarmError('INVALID_FILTER', { filter: unknown, known: KEYS.join(', ') });
  for (const [key, known] of Object.entries(VALUES)) {
    const wrong = given[key]?.values.find((value) => !known.includes(value));
    if (wrong === undefined) continue;
    throw swarmError('INVALID_FILTER', {
      filter: `${key}=${wrong}`,
      known: known.map((value) => `${key}=${value}`).join(', '),
    });
  }
  const filters = Object.fromEntries(
    Object.entries({ type: { values: TYPES }, ...given, scope: { values: ['swarm'] } }).map(([key, { values }]) => [
      key,
      values,
    ]),
  );
  const { since, until } = parsePeriod(app.io, times);
  // On a host without a manager, the stream would stay open and empty. GetCluster fails there with the reason.
  const { manager } = await unary(app.local, 'GetStatus', {});
  if (!manager) await app.cluster.getCluster({});
  const answer = await new NodeEngine(app).streamOfSwarm('/events', {
    filters,
    since: since || undefined,
    until: until || undefined,
  });
  let interrupted = false;
  const forget = app.io.onInterrupt(() => {
    interrupted = true;
    answer.destroy();
  });
  const show = format === '' || format === 'json' ? undefined : parseTemplate(format);
  try {
    for await (const line of linesOf(answer)) {
      if (line.trim() === '') continue;
      const event = JSON.parse(line) as Event;
      const text = show ? show(event) : format === 'json' ? line : inWords(event);
      app.io.out(format === '' ? `${onOneLine(text)}\n` : exact(`${text}\n`));
      await app.io.drained();
    }
  } catch (error) {
    if (!interrupted) throw error;
  } finally {
    forget();
  }
  return interrupted ? exitCodes.interrupted : exitCodes.done;
}

function inWords({ Type, Action, Actor, timeNano }: Event): string {
  const facts = Object.entries(Actor.Attributes)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([key, value]) => `${key}=${value}`);
  return `${new Date(timeNano / 1e6).toISOString()} ${Type} ${Action} ${Actor.ID} (${facts.join(', ')})`;
}
