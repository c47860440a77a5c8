/**
 * The sections of `swarm report`, which prints diagnostics for a bug report. A failure in one section does not stop the
 * others, since a report is needed when things are broken.
 */
import { readFileSync } from 'node:fs';
import os from 'node:os';
import { DEFAULT_ENGINE, findEngineInEnv } from '../../engine/address.js';
import { formatRfc3339 } from '../../lib/clock.js';
import { getErrorMessage } from '../../lib/errors.js';
import { formatCount } from '../../lib/format.js';
import { limits } from '../../lib/limits.js';
import { trySystemCall } from '../../lib/system-errors.js';
import type { LocalStatus } from '../../proto/gen/swarm/v1/LocalStatus.js';
import type { App, Io } from '../app.js';
import { callUnary } from '../call.js';
import { checkDaemon } from '../commands/swarm/check.js';
import { renderInfo } from '../commands/swarm/info.js';
import { fetchHealth } from '../commands/swarm/status.js';
import { parseSocketPath } from '../connect.js';
import { DEFAULT_STATE_DIR, findDaemonUnit } from '../daemon.js';
import { renderFindings } from '../render/findings.js';
import { renderStatus } from '../render/status.js';
import { renderTable } from '../render/table.js';
import { joinLines } from '../render/escape.js';
import { readUnitPaths } from '../system-service.js';
import { readDaemonLog } from './daemon-log.js';
import { redactHealth } from './health.js';
import { withoutCredentials } from './redact.js';

export interface ReportOptions {
  engine?: string;
  stateDir?: string;
  tail: number;
}

export const formatUnavailable = (error: unknown): string => `Not available: ${getErrorMessage(error)}\n`;

export async function printSection(io: Io, title: string, gather: () => string | Promise<string>): Promise<void> {
  const text = await Promise.resolve().then(gather).catch(formatUnavailable);
  io.out(`== ${title} ==\n${withoutCredentials(text).trimEnd()}\n\n`);
}

/** Describes this program, and the machine that it runs on. */
export function describeProgram({ version, clock }: Io): string {
  const release = trySystemCall(
    () => /^PRETTY_NAME="?([^"\n]*)/m.exec(readFileSync('/etc/os-release', 'utf8'))?.[1],
    () => undefined,
  );
  return joinLines([
    `swarm ${version}, Node.js ${process.versions.node}`,
    `${release ?? os.type()}, kernel ${os.release()}, ${os.arch()}`,
    `${formatCount(os.availableParallelism(), 'CPU')}, ${(os.totalmem() / 1e9).toFixed(1)} GB of memory`,
    `On ${os.hostname()}, at ${formatRfc3339(clock.now())}`,
  ]);
}

const fetchDaemonStatus = ({ local, io }: App): Promise<LocalStatus> =>
  callUnary(local, 'GetStatus', {}, { timeoutMs: io.timeouts?.responseMs ?? limits.report_answer_ms });

/**
 * Prints the sections that come from the daemon's API. Returns undefined, and sends no further requests, if the daemon
 * does not respond.
 */
export async function printSwarmSections(app: App): Promise<LocalStatus | undefined> {
  const { io } = app;
  let status: LocalStatus;
  try {
    status = await fetchDaemonStatus(app);
  } catch (error) {
    await printSection(io, 'Daemon', () => formatUnavailable(error));
    return undefined;
  }
  await printSection(io, 'Daemon', () => renderInfo(app, status));
  await printSection(io, 'Status', async () => renderStatus(redactHealth(await fetchHealth(app)), true));
  if (status.manager?.quorum) await printSection(io, 'Versions of the nodes', () => renderVersionTable(app));
  return status;
}

/** Prints the sections that can only be gathered on the daemon's own host. */
export async function printHostSections(
  app: App,
  socket: string,
  status: LocalStatus | undefined,
  options: ReportOptions,
): Promise<void> {
  const { io } = app;
  const getStateDir = (): string => {
    const systemdUnit = findDaemonUnit(io, socket);
    return options.stateDir ?? (systemdUnit && readUnitPaths(systemdUnit).stateDir) ?? DEFAULT_STATE_DIR;
  };
  await printSection(io, 'Checks of the host', async () => {
    const engine = options.engine ?? findEngineInEnv(io.env, parseSocketPath(socket)) ?? DEFAULT_ENGINE;
    return renderFindings(await io.checkHost(engine, getStateDir()));
  });
  if (status) await printSection(io, 'Checks of the node', async () => renderFindings(await checkDaemon(app, status)));
  await printSection(io, 'Log of swarmd', () => readDaemonLog(io, getStateDir(), options.tail));
}

/** Nodes with the same values share a row, so that a large swarm has a short table. */
async function renderVersionTable({ cluster }: App): Promise<string> {
  const rowsByKey = new Map<string, { cells: string[]; count: number }>();
  for (const { spec, status, description } of (await cluster.listNodes({})).nodes) {
    const facts = [
      spec.role,
      status.state,
      description?.swarm_version,
      description?.engine?.engine_version,
      description?.platform?.architecture,
    ];
    const cells = facts.map((fact) => fact || '-');
    rowsByKey.set(cells.join(), { cells, count: (rowsByKey.get(cells.join())?.count ?? 0) + 1 });
  }
  const rows = [...rowsByKey.values()].map(({ cells, count }) => [String(count), ...cells]);
  return renderTable(['NODES', 'ROLE', 'STATE', 'SWARMD', 'ENGINE', 'ARCHITECTURE'], rows);
}
