/**
 * A small program that `swarm migrate save` runs before a migration from Docker Swarm, to try out whether the new swarm
 * would accept the old one's objects. It runs a trial manager, which only simulates the new swarm. The program reads
 * the address settings and the hosts from stdin, as one line of JSON. It then prints the path of a socket with the
 * manager's API, and serves it until stdin closes.
 */
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { SystemClock } from '../lib/clock.js';
import { getErrorMessage } from '../lib/errors.js';
import { generateId } from '../lib/id.js';
import { silentLog } from '../lib/log.js';
import { SystemRandom } from '../lib/random.js';
import { FEATURE_LEVEL } from '../lib/version.js';
import { startTrialManager } from '../manager/trial.js';
import { Control } from '../proto/load.js';
import { makeNode } from '../proto/objects.js';
import { formatAddr } from '../proto/rpc/address.js';
import { RpcServer } from '../proto/rpc/server.js';
import type { TrialHost, TrialSetup } from '../model/trial.js';
import type { Node } from '../proto/types.js';
import { CLUSTER_PORT } from './address/interfaces.js';

const clock = new SystemClock();
const random = new SystemRandom();

/** The host is assumed to pass `swarm check`, and so to be able to encrypt. */
function toNode({ hostname, addr, isManager, availability, description }: TrialHost): Node {
  return makeNode({
    id: generateId(random),
    spec: { role: isManager ? 'manager' : 'worker', availability },
    description: {
      ...description,
      hostname,
      feature_level: FEATURE_LEVEL,
      wireguard_key: 'trial',
      encryption: { state: 'ready' },
    },
    status: { state: 'ready', addr },
    manager_status: isManager ? { addr: formatAddr({ host: addr || 'localhost', port: CLUSTER_PORT }) } : null,
  });
}

function fail(error: unknown): void {
  process.stderr.write(`${getErrorMessage(error)}\n`);
  process.exitCode = 1;
  process.stdin.destroy();
}

async function serve(): Promise<void> {
  const input = createInterface({ input: process.stdin });
  const ended = once(process.stdin, 'close');
  const [line] = (await once(input, 'line')) as [string];
  const { addressing, hosts } = JSON.parse(line) as TrialSetup;
  const manager = await startTrialManager({
    addressing,
    nodes: hosts.map(toNode),
    clock,
    random,
    log: silentLog,
    onFatal: fail,
  });
  const folder = mkdtempSync(join(tmpdir(), 'swarm-trial-')); // mode 0700: private to this user
  process.on('exit', () => rmSync(folder, { recursive: true, force: true }));
  const socket = join(folder, 'swarm.sock');
  const server = new RpcServer({ clock, log: silentLog });
  server.addService(Control.service, manager.control);
  await server.listenUnix(socket);
  process.stdout.write(`${socket}\n`);
  await ended;
  await Promise.all([server.close({ graceMs: 0 }), manager.stop()]);
}

serve().catch(fail);
