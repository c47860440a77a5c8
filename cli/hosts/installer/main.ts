/**
 * The entry point of the installer: the program that a command uploads to a host, and runs once for each request (JSON
 * on stdin, JSON on stdout). So the installer always has the command's version, whatever the host has installed, and
 * whatever is wrong with a new package.
 */
import { existsSync } from 'node:fs';
import { json } from 'node:stream/consumers';
import { runHelper } from '../../../host/run-program.js';
import { SystemClock } from '../../../lib/clock.js';
import { messageOf, SwarmError } from '../../../lib/errors.js';
import type { ControlClient } from '../../../proto/gen/swarm/v1/Control.js';
import type { LocalNodeClient } from '../../../proto/gen/swarm/v1/LocalNode.js';
import type { LocalStatus } from '../../../proto/gen/swarm/v1/LocalStatus.js';
import { Control, LocalNode } from '../../../proto/load.js';
import { connect, unary } from '../../../proto/rpc/client.js';
import { socketPath } from '../../connect.js';
import { ANSWER_MS, viewOf, type SwarmView } from '../view.js';
import { HostInstaller, type Place } from './installer.js';
import type { Answer, Request, Restart } from './requests.js';

const NOTE_FILE = '/var/lib/swarm-ts/upgrade.json';

const io: Place['io'] = {
  clock: new SystemClock(),
  err: (text) => void process.stderr.write(text),
  onStop: () => () => undefined,
  runHelper,
  ...(existsSync('/run/systemd/system') && { unitFolder: '/etc/systemd/system' }),
};

async function serve({ socket, runtime, method, argument }: Request): Promise<unknown> {
  if (method === 'status') return status(socket);
  if (method === 'view') return view(socket);
  if (method === 'unlock') return unlock(socket, argument as Restart);
  const installer = await HostInstaller.open({ io, socket, runtime, noteFile: NOTE_FILE });
  return installer[method](argument as never);
}

async function status(socket: string): Promise<LocalStatus | undefined> {
  const client = connect<LocalNodeClient>(LocalNode, { unix: socketPath(socket) });
  try {
    return await unary(client, 'GetStatus', {}, { timeoutMs: ANSWER_MS });
  } catch (error) {
    if (error instanceof SwarmError) return undefined;
    throw error;
  } finally {
    client.close();
  }
}

async function unlock(socket: string, { unlockKey }: Restart): Promise<void> {
  const client = connect<LocalNodeClient>(LocalNode, { unix: socketPath(socket) });
  await unary(client, 'Unlock', { unlock_key: unlockKey }, { timeoutMs: ANSWER_MS }).finally(() => client.close());
}

function view(socket: string): Promise<SwarmView> {
  const client = connect<ControlClient>(Control, { unix: socketPath(socket) });
  return viewOf({
    listNodes: (...call) => unary(client, 'ListNodes', ...call),
    getCluster: (...call) => unary(client, 'GetCluster', ...call),
  }).finally(() => client.close());
}

// A request runs to completion even if the command disconnects: a host must not be left without a daemon.
process.on('SIGHUP', () => undefined);
for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined);
process.umask(0o022); // users other than root run `swarm` too

void json(process.stdin)
  .then((request) => serve(request as Request))
  .then(
    (value): Answer => ({ value }),
    (error: unknown): Answer => ({ error: messageOf(error) }),
  )
  .then((answer) => process.stdout.write(JSON.stringify(answer)));
