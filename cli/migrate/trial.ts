/**
 * A dry run ("trial") of `swarm migrate load`, which imports the saved objects of a Docker Swarm. It shows problems
 * while the Docker Swarm still exists. It runs the real command against an in-memory manager (manager/trial.ts), so
 * there is no second list of checks that could get out of date. That manager's scheduler then places the tasks.
 */
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { Command } from 'commander';
import { getErrorMessage, swarmError } from '../../lib/errors.js';
import { formatShortList } from '../../lib/short-list.js';
import type { TrialSetup } from '../../model/trial.js';
import { App, type Io } from '../app.js';
import { addCommand as addLoadCommand } from '../commands/migrate/load.js';
import { exitCodes } from '../exit-codes.js';
import { joinLines } from '../render/escape.js';
import { encodeSwarm, listServiceHosts, type DockerSecretOrConfig, type DockerSwarm } from './docker-swarm.js';

export interface MigrationDryRunResult {
  passed: boolean;
  /** The warnings and errors of `load`. */
  report: string;
}

/** Rejects if the dry run cannot be started. */
export async function dryRunLoad(io: Io, swarm: DockerSwarm, setup: TrialSetup): Promise<MigrationDryRunResult> {
  const file = Buffer.from(encodeSwarm({ ...swarm, secrets: swarm.secrets.map(withPlaceholderData) }));
  return withInMemoryManager(io, setup, async (host) => {
    let report = '';
    const app = new App({
      ...io,
      env: { SWARM_HOST: host },
      readStdinBytes: (maxBytes) => Promise.resolve(file.subarray(0, maxBytes)),
      out: () => undefined,
      err: (text) => void (report += Buffer.from(text).toString()),
    });
    const load = new Command().exitOverride();
    addLoadCommand(load, app);
    try {
      await load.parseAsync(['--detach', '-'], { from: 'user' });
      const outages = await findOutages(app, swarm);
      report += joinLines(outages.map((text) => `Error: ${text}`));
      return { passed: app.exitCode === exitCodes.done && outages.length === 0, report };
    } catch (error) {
      return { passed: false, report: `${report}Error: ${getErrorMessage(error)}\n` };
    } finally {
      app.close();
    }
  });
}

/** Asks the scheduler about the loaded services, and describes those that would run on fewer hosts than they do now. */
async function findOutages({ cluster }: App, saved: DockerSwarm): Promise<string[]> {
  const specs = (await cluster.listServices({})).services.map(({ service }) => service.spec);
  const { services: previews } = await cluster.preview({ specs });
  return previews.flatMap(({ name, created_tasks, unplaced_tasks, unplaced_reason }) => {
    const hosts = listServiceHosts(saved.services.find(({ Spec }) => Spec.Name === name)?.ID ?? '', saved);
    const placed = created_tasks - unplaced_tasks;
    return unplaced_tasks > 0 && placed < hosts.length
      ? `service ${name}: it runs on ${formatShortList(hosts)}, and only ${placed} of ${created_tasks} tasks would start here: ${unplaced_reason}`
      : [];
  });
}

/**
 * If a secret's data could not be saved, the user creates the secret by hand. The dry run assumes that this was done,
 * and uses "x" in base64 as the data.
 */
const withPlaceholderData = (secret: DockerSecretOrConfig): DockerSecretOrConfig =>
  secret.Spec.Data === undefined ? { ...secret, Spec: { Name: secret.Spec.Name, Data: 'eA==' } } : secret;

/**
 * Starts an in-memory manager in a child process, and calls `use` with the address of its control socket.
 * `io.trialManager` is the command line that starts it, and `setup` has the settings and hosts of the future swarm.
 */
export async function withInMemoryManager<T>(io: Io, setup: TrialSetup, use: (host: string) => Promise<T>): Promise<T> {
  const [program, ...args] = io.trialManager;
  // Detached, so that Ctrl-C does not reach the child. The child cleans up and exits when its stdin closes, however
  // this process ends.
  const child = spawn(program, args, { detached: true });
  let errors = '';
  child.stderr.on('data', (data: Buffer) => (errors += data.toString()));
  child.on('error', (error) => (errors += error.message));
  const exited = new Promise((resolve) => child.on('close', resolve));
  child.stdin.on('error', () => undefined); // if the child exits early, `errors` has the reason
  child.stdin.write(`${JSON.stringify(setup)}\n`);
  try {
    for await (const socket of createInterface({ input: child.stdout })) return await use(`unix://${socket}`);
  } finally {
    child.stdin.end();
    child.stdout.resume();
    await exited;
  }
  throw swarmError('USAGE', { why: errors.trim() || 'its manager ended without a message' });
}
