/**
 * The entry point of the installer: a program that the CLI uploads to a host to install or upgrade swarm-ts there. The
 * CLI runs it once for each request (JSON on stdin, JSON on stdout). Because it is uploaded, the installer always has
 * the CLI's version, and depends neither on what the host has installed nor on a new package that may be broken.
 */
import { existsSync } from 'node:fs';
import { json } from 'node:stream/consumers';
import { runHelper } from '../../../host/run-program.js';
import { SystemClock } from '../../../lib/clock.js';
import { getErrorMessage, SwarmError } from '../../../lib/errors.js';
import type { ControlClient } from '../../../proto/gen/swarm/v1/Control.js';
import type { LocalNodeClient } from '../../../proto/gen/swarm/v1/LocalNode.js';
import type { LocalStatus } from '../../../proto/gen/swarm/v1/LocalStatus.js';
import { Control, LocalNode } from '../../../proto/load.js';
import { connect, unary } from '../../../proto/rpc/client.js';
import { parseSocketPath } from '../../connect.js';
import { RESPONSE_TIMEOUT_MS, fetchSwarmView, type SwarmView } from '../view.js';
import { HostInstaller, type InstallerEnvironment } from './installer.js';
import type { InstallerResponse, InstallerRequest, RestartRequest } from './requests.js';

const UPGRADE_RECORD_FILE = '/var/lib/swarm-ts/upgrade.json';

const io: InstallerEnvironment['io'] = {
  clock: new SystemClock(),
  err: (text) => void process.stderr.write(text),
  onStop: () => () => undefined,
  runHelper,
  ...(existsSync('/run/systemd/system') && { unitFolder: '/etc/systemd/system' }),
};

/**
 * Three methods only call the host's daemon: `status`, `view` (lists the swarm's nodes) and `unlock`. All others work
 * on the installation. `runtime` is the path of the Node.js for a new version.
 */
async function handleRequest({ socket, runtime, method, argument }: InstallerRequest): Promise<unknown> {
  if (method === 'status') return fetchStatus(socket);
  if (method === 'view') return fetchView(socket);
  if (method === 'unlock') return unlock(socket, argument as RestartRequest);
  const installer = await HostInstaller.open({ io, socket, runtime, recordFile: UPGRADE_RECORD_FILE });
  return installer[method](argument as never);
}

/** Returns undefined if the daemon does not answer, or answers with an error. */
async function fetchStatus(socket: string): Promise<LocalStatus | undefined> {
  const client = connect<LocalNodeClient>(LocalNode, { unix: parseSocketPath(socket) });
  try {
    return await unary(client, 'GetStatus', {}, { timeoutMs: RESPONSE_TIMEOUT_MS });
  } catch (error) {
    if (error instanceof SwarmError) return undefined;
    throw error;
  } finally {
    client.close();
  }
}

async function unlock(socket: string, { unlockKey }: RestartRequest): Promise<void> {
  const client = connect<LocalNodeClient>(LocalNode, { unix: parseSocketPath(socket) });
  await unary(client, 'Unlock', { unlock_key: unlockKey }, { timeoutMs: RESPONSE_TIMEOUT_MS }).finally(() =>
    client.close(),
  );
}

function fetchView(socket: string): Promise<SwarmView> {
  const client = connect<ControlClient>(Control, { unix: parseSocketPath(socket) });
  return fetchSwarmView({
    listNodes: (...call) => unary(client, 'ListNodes', ...call),
    getCluster: (...call) => unary(client, 'GetCluster', ...call),
  }).finally(() => client.close());
}

// A request runs to completion even if the CLI disconnects: a host must not be left without a daemon.
process.on('SIGHUP', () => undefined);
for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined);
process.umask(0o022); // users other than root run `swarm` too

void json(process.stdin)
  .then((request) => handleRequest(request as InstallerRequest))
  .then(
    (value): InstallerResponse => ({ value }),
    (error: unknown): InstallerResponse => ({ error: getErrorMessage(error) }),
  )
  .then((response) => process.stdout.write(JSON.stringify(response)));
