import { setMaxListeners } from 'node:events';
import { json } from 'node:stream/consumers';
import type { Place } from '../../../engine/places.js';
import { linesOf } from '../../../engine/streams/lines.js';
import { sleep, type Millis } from '../../../lib/clock.js';
import type { App } from '../../app.js';
import { NodeEngine } from '../../containers/engine.js';
import { findPlaces } from '../../containers/place.js';
import type { StatsAnswer } from '../../../engine/stats.js';
import { usageOf, type Usage } from '../../../engine/usage.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { TerminalDisplay } from '../../progress/display.js';
import { bytesSize, shortId } from '../../../lib/human.js';
import { renderList, type Column } from '../../render/list.js';
import { exact } from '../../render/visible.js';
import type { AddCommand } from '../shared.js';
import type { HistoryOptions } from './stats-history.js';

interface Options extends HistoryOptions {
  stream: boolean;
}

interface Row {
  place: Place;
  /** Undefined if the node has not responded yet, or the container has exited. */
  usage: Usage | undefined;
}

const REDRAW: Millis = 1_000;
/** How often to list the tasks again. */
const RELIST: Millis = 5_000;
/** The stats request never returns for a container that its engine cannot reach, for example because its disk hangs. */
const SILENCE_MAX: Millis = 20_000;

const shown = (show: (usage: Usage) => string) => (row: Row) => (row.usage ? show(row.usage) : '--');
const percent = (value: number): string => `${value.toFixed(2)}%`;
const pair = (a: number, b: number): string => `${bytesSize(a)} / ${bytesSize(b)}`;

const columns: readonly Column<Row>[] = [
  { key: 'ID', header: 'CONTAINER ID', value: ({ place }) => shortId(place.id), extra: true },
  { key: 'Name', header: 'NAME', value: ({ place }) => place.task },
  { key: 'Node', header: 'NODE', value: ({ place }) => place.node },
  { key: 'CPUPerc', header: 'CPU %', value: shown(({ cpuPercent }) => percent(cpuPercent)) },
  { key: 'MemUsage', header: 'MEM USAGE / LIMIT', value: shown((usage) => pair(usage.memory, usage.memoryLimit)) },
  {
    key: 'MemPerc',
    header: 'MEM %',
    value: shown(({ memory, memoryLimit: limit }) => percent(limit > 0 ? (memory / limit) * 100 : 0)),
  },
  { key: 'NetIO', header: 'NET I/O', value: shown(({ received, sent }) => pair(received, sent)) },
  { key: 'BlockIO', header: 'BLOCK I/O', value: shown(({ read, written }) => pair(read, written)) },
  { key: 'PIDs', header: 'PIDS', value: shown(({ processes }) => String(processes)) },
];

const HISTORY_HELP = `
With --since, it lists what all nodes and services have used, or draws charts of the one service, stack or node
that you name. --format is then 'table' or 'json'. Managers keep each minute for 3 days, and each half hour for 60.

Examples:
  swarm stats --since 24h
  swarm stats --since 7d --until 6d shop_web`;

export const addCommand: AddCommand = (command, app) => {
  const present = app.direct<Options>((refs, options) => (options.stream ? follow : once)(app, refs, options));
  const past = app.action<Options>(async (refs, options) =>
    (await import('./stats-history.js')).showHistory(app, refs, options),
  );
  command
    .argument('[task...]', 'services, tasks or containers (default: all running tasks)')
    .option('--format <string>', "Format output: 'table', 'json', 'table TEMPLATE' or a Go template")
    .option('--no-stream', 'Disable streaming stats and only pull the first result')
    .option('--node <node>', 'Only tasks on the given node')
    .option('--since <time>', 'Show the history from this time on (e.g. "24h", "7d" or "2026-01-02T15:04:05Z")')
    .option('--until <time>', 'End the history at this time (default: now)')
    .addHelpText('after', HISTORY_HELP)
    .action((...args: unknown[]) => {
      const { since, until } = command.opts<Options>();
      return (since === undefined && until === undefined ? present : past)(...args);
    });
};

/** Returns a function that lists the containers to show. Throws for an unknown node. */
async function finder(engine: NodeEngine, refs: readonly string[], { node }: Options): Promise<() => Promise<Place[]>> {
  if (node === undefined) return () => findPlaces(engine, refs);
  const { ID: id } = await engine.ofSwarm<{ ID: string }>(`/nodes/${encodeURIComponent(node)}`);
  return async () => (await findPlaces(engine, refs)).filter(({ nodeId }) => nodeId === id);
}

/**
 * Prints one sample of each container. This takes each engine a second, because usage is the difference of two
 * readings.
 */
async function once(app: App, refs: readonly string[], options: Options): Promise<void> {
  const engine = new NodeEngine(app);
  const find = await finder(engine, refs, options);
  const places = await find();
  const silence = new AbortController();
  setMaxListeners(0, silence.signal); // one listener for each task
  const cancel = app.io.clock.after(SILENCE_MAX, () => silence.abort());
  const look = async (place: Place): Promise<Usage> => {
    const answer = await engine.stream('GET', place, 'stats', { query: { stream: 0 }, signal: silence.signal });
    return usageOf((await json(answer)) as StatsAnswer);
  };
  const rows = places.map(async (place): Promise<Row> => ({ place, usage: await look(place).catch(unknown) }));
  const looked = await Promise.all(rows).finally(cancel);
  app.io.out(exact(draw(looked, options)));
}

/** Used if the container has exited or does not respond, or its node is unreachable. The row then shows "--". */
const unknown = (): undefined => undefined;

async function follow(app: App, refs: readonly string[], options: Options): Promise<ExitCode> {
  const { clock, terminalSize } = app.io;
  const engine = new NodeEngine(app);
  const find = await finder(engine, refs, options);
  const stop = new AbortController();
  const forget = app.io.onInterrupt(() => stop.abort());
  const rows = new Map<string, Watched>();
  const isRedrawn = terminalSize !== undefined && (await app.io.terminal()).size() !== undefined;
  const display = isRedrawn && new TerminalDisplay((text) => app.io.out(exact(text)), terminalSize);
  let looked = -Infinity;
  try {
    while (!stop.signal.aborted) {
      if (clock.monotonic() - looked >= RELIST) {
        looked = clock.monotonic();
        const places = new Map((await find()).map((place) => [place.taskId, place]));
        for (const [id, { end }] of [...rows]) if (!places.has(id) && rows.delete(id)) end();
        for (const [id, place] of places) if (rows.get(id)?.isOpen !== true) rows.set(id, watch(engine, place));
      }
      await sleep(clock, REDRAW);
      const text = draw([...rows.values()], options);
      if (display) display.show(text.trimEnd().split('\n'));
      else app.io.out(exact(text));
    }
    return exitCodes.done; // as in Docker: Ctrl-C is the normal way to exit
  } finally {
    forget();
    for (const { end } of rows.values()) end(); // an open stream would keep this process running
  }
}

interface Watched extends Row {
  /** False after the stream of samples has ended, for example because its node's swarmd restarts. */
  isOpen: boolean;
  end: () => void;
}

function watch(engine: NodeEngine, place: Place): Watched {
  const stop = new AbortController();
  const row: Watched = { place, usage: undefined, isOpen: true, end: () => stop.abort() };
  const read = async (): Promise<void> => {
    const answer = await engine.stream('GET', place, 'stats', { query: { stream: 1 }, signal: stop.signal });
    for await (const line of linesOf(answer))
      if (line.trim() !== '') row.usage = usageOf(JSON.parse(line) as StatsAnswer);
  };
  void read()
    .then(unknown, unknown)
    .then((usage) => Object.assign(row, { usage, isOpen: false }));
  return row;
}

const draw = (rows: readonly Row[], { format = '' }: Options): string =>
  renderList(rows, columns, { format, quiet: false });
