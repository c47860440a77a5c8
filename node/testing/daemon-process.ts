/**
 * For tests: a daemon in a process of its own, which leaves the host's engine and networks alone. Arguments: its
 * folder, and the loopback ports of `--api` and `--metrics`.
 */
import { join } from 'node:path';
import { FakeEngine } from '../../agent/testing/fake-engine.js';
import { SystemClock } from '../../lib/clock.js';
import { getDockerSocketPath, getReadOnlySocketPath } from '../../engine/address.js';
import { createLog, createFileDestination } from '../../lib/log.js';
import { SystemRandom } from '../../lib/random.js';
import { listInterfaceAddresses } from '../address/interfaces.js';
import { Daemon } from '../daemon.js';

const [dir = '', api, metrics] = process.argv.slice(2);
const socketPath = join(dir, 'swarm.sock');
const clock = new SystemClock();
const log = createLog('info', createFileDestination(2));
const daemon = await Daemon.start({
  stateDir: join(dir, 'state'),
  tasksDir: join(dir, 'run'),
  socketPath,
  dockerApi: {
    engine: `unix://${dir}/no-engine.sock`,
    socket: getDockerSocketPath(socketPath),
    readOnlySocket: getReadOnlySocketPath(socketPath),
    at: { host: '127.0.0.1', port: Number(api) },
  },
  metricsAt: { host: '127.0.0.1', port: Number(metrics) },
  engine: new FakeEngine({ clock }),
  commands: { run: () => Promise.resolve({ code: 0, stdout: '', stderr: '' }) },
  allowed: [],
  interfaces: listInterfaceAddresses,
  version: 'test',
  clock,
  random: new SystemRandom(),
  log,
  onFatal: (error) => {
    throw error;
  },
});
log.info({}, 'swarmd serves');
process.stdin.resume().on('end', () => void daemon.stop()); // the test has ended
