/**
 * The sections of `swarm report`. A failure in one section does not stop the others, since a report is needed when
 * things are broken.
 */
import { readFileSync } from 'node:fs';
import os from 'node:os';
import { DEFAULT_ENGINE, engineOf } from '../../engine/address.js';
import { rfc3339 } from '../../lib/clock.js';
import { messageOf } from '../../lib/errors.js';
import { counted } from '../../lib/format.js';
import { limits } from '../../lib/limits.js';
import { trySystemCall } from '../../lib/system-errors.js';
import type { LocalStatus } from '../../proto/gen/swarm/v1/LocalStatus.js';
import type { App, Io } from '../app.js';
import { unary } from '../call.js';
import { checkDaemon } from '../commands/swarm/check.js';
import { infoText } from '../commands/swarm/info.js';
import { healthOf } from '../commands/swarm/status.js';
import { socketPath } from '../connect.js';
import { DEFAULT_STATE_DIR, unitAt } from '../daemon.js';
import { renderFindings } from '../render/findings.js';
import { renderStatus } from '../render/status.js';
import { renderTable } from '../render/table.js';
import { asLines } from '../render/visible.js';
import { pathsOf } from '../system-service.js';
import { daemonLog } from './daemon-log.js';
import { redactedHealth } from './health.js';
import { withoutCredentials } from './redact.js';

export interface ReportOptions {
  engine?: string;
  stateDir?: string;
  tail: number;
}

export const unavailable = (error: unknown): string => `Not available: ${messageOf(error)}\n`;

export async function printSection(io: Io, title: string, gather: () => string | Promise<string>): Promise<void> {
  const text = await Promise.resolve().then(gather).catch(unavailable);
  io.out(`== ${title} ==\n${withoutCredentials(text).trimEnd()}\n\n`);
}

/** Describes this program, and the machine that it runs on. */
export function programText({ version, clock }: Io): string {
  const release = trySystemCall(
    () => /^PRETTY_NAME="?([^"\n]*)/m.exec(readFileSync('/etc/os-release', 'utf8'))?.[1],
    () => undefined,
  );
  return asLines([
    `swarm ${version}, Node.js ${process.versions.node}`,
    `${release ?? os.type()}, kernel ${os.release()}, ${os.arch()}`,
    `${counted(os.availableParallelism(), 'CPU')}, ${(os.totalmem() / 1e9).toFixed(1)} GB of memory`,
    `On ${os.hostname()}, at ${rfc3339(clock.now())}`,
  ]);
}

const askDaemon = ({ local, io }: App): Promise<LocalStatus> =>
  unary(local, 'GetStatus', {}, { timeoutMs: io.patience?.answerMs ?? limits.report_answer_ms });

/**
 * Prints the sections that come from the daemon's API. Returns undefined, and sends no further requests, if the daemon
 * does not respond.
 */
export async function printSwarm(app: App): Promise<LocalStatus | undefined> {
  const { io } = app;
  let status: LocalStatus;
  try {
    status = await askDaemon(app);
  } catch (error) {
    await printSection(io, 'Daemon', () => unavailable(error));
    return undefined;
  }
  await printSection(io, 'Daemon', () => infoText(app, status));
  await printSection(io, 'Status', async () => renderStatus(redactedHealth(await healthOf(app)), true));
  if (status.manager?.quorum) await printSection(io, 'Versions of the nodes', () => versionsText(app));
  return status;
}

/** Prints the sections that can only be gathered on the daemon's own host. */
export async function printHost(
  app: App,
  socket: string,
  status: LocalStatus | undefined,
  options: ReportOptions,
): Promise<void> {
  const { io } = app;
  const stateDir = (): string => {
    const unit = unitAt(io, socket);
    return options.stateDir ?? (unit && pathsOf(unit).stateDir) ?? DEFAULT_STATE_DIR;
  };
  await printSection(io, 'Checks of the host', async () => {
    const engine = options.engine ?? engineOf(io.env, socketPath(socket)) ?? DEFAULT_ENGINE;
    return renderFindings(await io.checkHost(engine, stateDir()));
  });
  if (status) await printSection(io, 'Checks of the node', async () => renderFindings(await checkDaemon(app, status)));
  await printSection(io, 'Log of swarmd', () => daemonLog(io, stateDir(), options.tail));
}

/** Nodes with the same values share a row, so that a large swarm has a short table. */
async function versionsText({ cluster }: App): Promise<string> {
  const kinds = new Map<string, { cells: string[]; count: number }>();
  for (const { spec, status, description: said } of (await cluster.listNodes({})).nodes) {
    const facts = [
      spec.role,
      status.state,
      said?.swarm_version,
      said?.engine?.engine_version,
      said?.platform?.architecture,
    ];
    const cells = facts.map((fact) => fact || '-');
    kinds.set(cells.join(), { cells, count: (kinds.get(cells.join())?.count ?? 0) + 1 });
  }
  const rows = [...kinds.values()].map(({ cells, count }) => [String(count), ...cells]);
  return renderTable(['NODES', 'ROLE', 'STATE', 'SWARMD', 'ENGINE', 'ARCHITECTURE'], rows);
}
