/**
 * `swarm stats`: shows the live resource usage of tasks on all nodes, like `docker stats`. With --since, shows the
 * stored history instead.
 */
import { setMaxListeners } from 'node:events';
import { json } from 'node:stream/consumers';
import type { ContainerLocation } from '../../../engine/container-location.js';
import { readLines } from '../../../engine/streams/lines.js';
import { sleep, type Millis } from '../../../lib/clock.js';
import type { App } from '../../app.js';
import { NodeEngineClient } from '../../containers/engine.js';
import { findContainers } from '../../containers/find-containers.js';
import type { StatsResponse } from '../../../engine/stats.js';
import { computeContainerUsage, type ContainerUsage } from '../../../engine/usage.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { TerminalDisplay } from '../../progress/display.js';
import { formatDockerBytes, shortenId } from '../../../lib/human.js';
import { renderList, type ListColumn } from '../../render/list.js';
import { toRawOutput } from '../../render/escape.js';
import type { AddCommand } from '../shared.js';
import type { StatsHistoryOptions } from './stats-history.js';

interface Options extends StatsHistoryOptions {
  stream: boolean;
}

interface StatsRow {
  container: ContainerLocation;
  /** Undefined if the node has not responded yet, or the container has exited. */
  usage: ContainerUsage | undefined;
}

const REDRAW_INTERVAL: Millis = 1_000;
/** How often to list the tasks again. */
const RELIST_INTERVAL: Millis = 5_000;
/**
 * Timeout of one stats request. Without it, the request would never return for a container that its engine cannot
 * reach, for example because the disk hangs.
 */
const SAMPLE_TIMEOUT: Millis = 20_000;

const usageCell = (format: (usage: ContainerUsage) => string) => (row: StatsRow) =>
  row.usage ? format(row.usage) : '--';
const formatPercent = (value: number): string => `${value.toFixed(2)}%`;
const formatBytePair = (a: number, b: number): string => `${formatDockerBytes(a)} / ${formatDockerBytes(b)}`;

const columns: readonly ListColumn<StatsRow>[] = [
  { key: 'ID', header: 'CONTAINER ID', value: ({ container }) => shortenId(container.id), extra: true },
  { key: 'Name', header: 'NAME', value: ({ container }) => container.task },
  { key: 'Node', header: 'NODE', value: ({ container }) => container.node },
  { key: 'CPUPerc', header: 'CPU %', value: usageCell(({ cpuPercent }) => formatPercent(cpuPercent)) },
  {
    key: 'MemUsage',
    header: 'MEM USAGE / LIMIT',
    value: usageCell((usage) => formatBytePair(usage.memory, usage.memoryLimit)),
  },
  {
    key: 'MemPerc',
    header: 'MEM %',
    value: usageCell(({ memory, memoryLimit: limit }) => formatPercent(limit > 0 ? (memory / limit) * 100 : 0)),
  },
  { key: 'NetIO', header: 'NET I/O', value: usageCell(({ received, sent }) => formatBytePair(received, sent)) },
  { key: 'BlockIO', header: 'BLOCK I/O', value: usageCell(({ read, written }) => formatBytePair(read, written)) },
  { key: 'PIDs', header: 'PIDS', value: usageCell(({ processes }) => String(processes)) },
];

const HISTORY_HELP = `
With --since, it lists what all nodes and services have used, or draws charts of the one service, stack or node
that you name. --format is then 'table' or 'json'. Managers keep each minute for 3 days, and each half hour for 60.

Examples:
  swarm stats --since 24h
  swarm stats --since 7d --until 6d shop_web`;

export const addCommand: AddCommand = (command, app) => {
  const showLive = app.direct<Options>((refs, options) =>
    (options.stream ? streamStats : printSnapshot)(app, refs, options),
  );
  const showPast = app.action<Options>(async (refs, options) =>
    (await import('./stats-history.js')).showUsageHistory(app, refs, options),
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
      return (since === undefined && until === undefined ? showLive : showPast)(...args);
    });
};

/** Returns a function that lists the containers to show. Throws for an unknown node. */
async function createContainerLister(
  engine: NodeEngineClient,
  refs: readonly string[],
  { node }: Options,
): Promise<() => Promise<ContainerLocation[]>> {
  if (node === undefined) return () => findContainers(engine, refs);
  const { ID: id } = await engine.getFromDaemon<{ ID: string }>(`/nodes/${encodeURIComponent(node)}`);
  return async () => (await findContainers(engine, refs)).filter(({ nodeId }) => nodeId === id);
}

/**
 * Prints one sample of each container. This takes each engine a second, because usage is the difference of two
 * readings.
 */
async function printSnapshot(app: App, refs: readonly string[], options: Options): Promise<void> {
  const engine = new NodeEngineClient(app);
  const listContainers = await createContainerLister(engine, refs, options);
  const containers = await listContainers();
  const timeout = new AbortController();
  setMaxListeners(0, timeout.signal); // one listener for each task
  const cancel = app.io.clock.after(SAMPLE_TIMEOUT, () => timeout.abort());
  const fetchUsage = async (container: ContainerLocation): Promise<ContainerUsage> => {
    const response = await engine.stream('GET', container, 'stats', { query: { stream: 0 }, signal: timeout.signal });
    return computeContainerUsage((await json(response)) as StatsResponse);
  };
  const rows = containers.map(async (container): Promise<StatsRow> => ({
    container,
    usage: await fetchUsage(container).catch(noUsage),
  }));
  const sampledRows = await Promise.all(rows).finally(cancel);
  app.io.out(toRawOutput(renderStats(sampledRows, options)));
}

/** Used if the container has exited or does not respond, or its node is unreachable. The row then shows "--". */
const noUsage = (): undefined => undefined;

async function streamStats(app: App, refs: readonly string[], options: Options): Promise<ExitCode> {
  const { clock, terminalSize } = app.io;
  const engine = new NodeEngineClient(app);
  const listContainers = await createContainerLister(engine, refs, options);
  const stop = new AbortController();
  const removeListener = app.io.onInterrupt(() => stop.abort());
  const rows = new Map<string, StreamedRow>();
  /** On a terminal, the table is redrawn in place. Otherwise each new table is appended to the output. */
  const isRedrawn = terminalSize !== undefined && (await app.io.terminal()).size() !== undefined;
  const display = isRedrawn && new TerminalDisplay((text) => app.io.out(toRawOutput(text)), terminalSize);
  let listedAt = -Infinity;
  try {
    while (!stop.signal.aborted) {
      if (clock.monotonic() - listedAt >= RELIST_INTERVAL) {
        listedAt = clock.monotonic();
        const containers = new Map((await listContainers()).map((container) => [container.taskId, container]));
        for (const [id, { close }] of [...rows]) if (!containers.has(id) && rows.delete(id)) close();
        for (const [id, container] of containers)
          if (rows.get(id)?.isOpen !== true) rows.set(id, watchContainer(engine, container));
      }
      await sleep(clock, REDRAW_INTERVAL);
      const text = renderStats([...rows.values()], options);
      if (display) display.show(text.trimEnd().split('\n'));
      else app.io.out(toRawOutput(text));
    }
    return exitCodes.done; // as in Docker: Ctrl-C is the normal way to exit
  } finally {
    removeListener();
    for (const { close } of rows.values()) close(); // an open stream would keep this process running
  }
}

interface StreamedRow extends StatsRow {
  /** False after the stream of samples has ended, for example because its node's swarmd restarts. */
  isOpen: boolean;
  close: () => void;
}

function watchContainer(engine: NodeEngineClient, container: ContainerLocation): StreamedRow {
  const stop = new AbortController();
  const row: StreamedRow = { container, usage: undefined, isOpen: true, close: () => stop.abort() };
  const read = async (): Promise<void> => {
    const response = await engine.stream('GET', container, 'stats', { query: { stream: 1 }, signal: stop.signal });
    for await (const line of readLines(response))
      if (line.trim() !== '') row.usage = computeContainerUsage(JSON.parse(line) as StatsResponse);
  };
  void read()
    .then(noUsage, noUsage)
    .then((usage) => Object.assign(row, { usage, isOpen: false }));
  return row;
}

const renderStats = (rows: readonly StatsRow[], { format = '' }: Options): string =>
  renderList(rows, columns, { format, quiet: false });
