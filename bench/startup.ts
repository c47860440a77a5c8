import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { parseArgs, promisify } from 'node:util';
import { FakeSwarm } from '../cli/testing/fake-swarm.js';
import { withoutExtraRoots } from '../e2e/lab/extra-roots.js';
import { nodeOf } from '../e2e/lab/node-release.js';
import { mainFile } from '../e2e/lab/programs.js';
import { releaseOf } from '../e2e/lab/release.js';
import { DAEMON_FLAGS } from '../host/daemon-flags.js';
import { must } from '../lib/assert.js';
import { makeServiceSpec } from '../proto/objects.js';
import { ROOT } from '../scripts/tidy/project.js';

/*
 * Measures what a command costs before it does anything: `npm run bench:startup -- --rounds 20`. `--node 24` takes
 * another Node.js, and `--beside COMMIT` also runs each command of an earlier version.
 *
 * Measures the processor time of whole processes, as reported by the shell: `node` with an empty program, the bundled
 * programs, and `docker` if it is installed. `service ls` calls a fake daemon with ten services over a real socket. The
 * programs take turns, so that other load on the machine affects all of them. The first round fills the code cache, and
 * is shown apart. Exit code 1 if a median exceeds its limit.
 */

const SERVICES = 10;
const LIMITS = { version: 2, list: 3 };
const BUNDLE = join(ROOT, 'dist/bundle');
const run = promisify(execFile);

interface Program {
  title: string;
  command: readonly string[];
  /** Limit, as a multiple of the time of `node -e 0`. */
  limit?: number | undefined;
  /** The same command of the earlier version. */
  earlier?: Program;
  seconds: number[];
}

/** Returns the user and system time of a process, which must succeed. */
async function processorSeconds(command: readonly string[], env: NodeJS.ProcessEnv): Promise<number> {
  const script = 'TIMEFORMAT="%3U %3S"; exec 3>&2; time "$@" >/dev/null 2>&3';
  const { stderr } = await run('bash', ['-c', script, 'bash', ...command], { env });
  const [user, system] = stderr.trim().split(' ').map(Number);
  return must(user, 'user time') + must(system, 'system time');
}

const has = (program: string): Promise<boolean> =>
  run(program, ['--version']).then(
    () => true,
    () => false,
  );

function median(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b);
  return must(sorted[Math.floor(sorted.length / 2)], 'the median');
}

const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '20' },
    node: { type: 'string' },
    beside: { type: 'string' },
  },
});
const node = values.node === undefined ? process.execPath : join(await nodeOf(values.node), 'node');
const release = values.beside === undefined ? undefined : await releaseOf(values.beside);

function ours(title: string, limit?: number): Program {
  const [name, ...args] = title.split(' ');
  const of = (folder: string): Program => {
    const main = name === 'swarm' ? [mainFile('cli', folder)] : [...DAEMON_FLAGS, mainFile('node', folder)];
    return { title, command: [node, ...main, ...args], seconds: [] };
  };
  return { ...of(BUNDLE), limit, ...(release !== undefined && { earlier: of(release) }) };
}

const programs: Program[] = [
  { title: 'node -e 0', command: [node, '-e', '0'], seconds: [] },
  ours('swarm service ls', LIMITS.list),
  ours('swarm service ls --help'),
  ours('swarm --version', LIMITS.version),
  ours('swarmd --version'),
];
if (await has('docker')) programs.push({ title: 'docker --version', command: ['docker', '--version'], seconds: [] });

const fake = await FakeSwarm.start();
for (let i = 1; i <= SERVICES; i++) {
  const task_template = { container_spec: { image: 'nginx:1.28' } };
  fake.put(makeServiceSpec({ name: `web-${i}`, mode: { replicated: { replicas: 3 } }, task_template }));
}
try {
  for (let round = 0; round <= Number(values.rounds); round++) {
    for (const { command, seconds } of programs.flatMap((each) => (each.earlier ? [each, each.earlier] : each))) {
      seconds.push(
        await processorSeconds(command, {
          ...withoutExtraRoots(process.env),
          SWARM_HOST: fake.host,
        }),
      );
    }
  }
} finally {
  await fake.stop();
}

const usual = ({ seconds }: Program): number => median(seconds.slice(1));
const base = usual(must(programs[0], 'node'));
console.log(`processor time, median of ${values.rounds}, Node.js ${(await run(node, ['--version'])).stdout.trim()}`);
for (const program of programs) {
  const { title, seconds, limit, earlier } = program;
  const time = usual(program);
  const cells = [title.padEnd(24), `${time.toFixed(3)} s`, `first ${must(seconds[0], 'a round').toFixed(3)} s`];
  cells.push(`${(time / base).toFixed(2)} times node`);
  if (earlier) cells.push(`${(time / usual(earlier)).toFixed(2)} of the earlier ${usual(earlier).toFixed(3)} s`);
  if (limit !== undefined) cells.push(`(limit: ${limit} times node)`);
  console.log(cells.join('  '));
  if (limit !== undefined && time > limit * base) process.exitCode = 1;
}
